/** The commands for a hub that takes no requests of the page. */

import { connection } from '../connection.svelte';
import { BY_COMMAND } from '../words/machines';

/** `resources host ACTION` as it is called on this hub, which the command for adding shows. */
export function hostCommand(
  action: 'add' | 'rename' | 'remove' | 'upgrade',
  ...names: string[]
): string {
  const own = connection.addHostCommand;
  const fits = action === 'add' ? own !== '' : own.endsWith(' host add');
  const command = fits ? own : BY_COMMAND.command;
  return [action === 'add' ? command : command.replace(/add$/, action), ...names].join(' ');
}
