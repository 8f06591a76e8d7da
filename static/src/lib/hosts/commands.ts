/** The commands for a hub that takes no requests of the page. */

import { connection } from '../live/connection.svelte';
import { BY_COMMAND } from '../messages/hosts';
import { visitor } from '../visitor.svelte';

/** Other hosts need a broker, unless the operator has named a command that adds them in another way. */
export const canAddHosts = (): boolean =>
  !visitor.serverLacks('broker') || connection.addHostCommand !== '';

/** `resources host ACTION` as it is called on this hub, which the command for adding shows. */
export function hostCommand(
  action: 'add' | 'rename' | 'remove' | 'upgrade',
  ...names: string[]
): string {
  const addCommand = connection.addHostCommand;
  const fits = action === 'add' ? addCommand !== '' : addCommand.endsWith(' host add');
  const command = fits ? addCommand : BY_COMMAND.command;
  return [action === 'add' ? command : command.replace(/add$/, action), ...names].join(' ');
}
