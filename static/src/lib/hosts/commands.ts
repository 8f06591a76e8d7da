/** Builds the commands that manage hosts by hand, for a hub where the dashboard cannot do it. */

import { connection } from '../live/connection.svelte';
import { BY_COMMAND } from '../messages/hosts';
import { visitor } from '../visitor.svelte';

/** Adding hosts needs a broker, unless the operator has configured a custom command for it. */
export const canAddHosts = (): boolean =>
  !visitor.serverLacks('broker') || connection.addHostCommand !== '';

/** The command `resources host ACTION` for this hub, derived from its command for adding a host. */
export function hostCommand(
  action: 'add' | 'rename' | 'remove' | 'upgrade',
  ...names: string[]
): string {
  const addCommand = connection.addHostCommand;
  const fits = action === 'add' ? addCommand !== '' : addCommand.endsWith(' host add');
  const command = fits ? addCommand : BY_COMMAND.command;
  return [action === 'add' ? command : command.replace(/add$/, action), ...names].join(' ');
}
