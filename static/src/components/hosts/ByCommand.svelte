<!--
  This part of the install dialog is a fallback for when the dashboard cannot create an install
  command itself. It shows the `resources host` command that adds, renames or upgrades a host.
-->
<script lang="ts">
  import { readHostName } from '../../lib/fleet/host-name';
  import { MAX_HOST_BYTES } from '../../lib/generated/constants';
  import { hostCommand } from '../../lib/hosts/commands';
  import { connection } from '../../lib/live/connection.svelte';
  import { BY_COMMAND, INSTALL_COMMAND, WRONG_NAME } from '../../lib/messages/hosts';
  import { SETTINGS } from '../../lib/messages/settings';
  import { link } from '../../lib/route.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import Command from '../../ui/Command.svelte';
  import Field from '../../ui/Field.svelte';

  interface Props {
    /** The current name of the host to rename, or `undefined` when adding or upgrading. */
    former: string | undefined;
    isUpgrade: boolean;
    /** Explains why the dashboard cannot create the install command. */
    why: string;
  }
  const { former, isUpgrade, why }: Props = $props();

  let typed = $state('');
  const name = $derived(readHostName(typed));
  const isWrong = $derived(name === undefined && typed.trim() !== '');
  const command = $derived(
    former === undefined
      ? hostCommand(isUpgrade ? 'upgrade' : 'add', ...(name === undefined ? [] : [name]))
      : hostCommand('rename', former, name ?? 'NEW'),
  );
  /** The settings view asks for the first admin, and then opens this dialog again to add a host. */
  const afterAdmin = $derived(
    former === undefined && !isUpgrade ? { tab: 'machines', show: 'new' } : { tab: 'people' },
  );
  const hasHub = $derived(connection.addHostCommand !== '');
</script>

{#if !isUpgrade}<Field
    label={former === undefined ? BY_COMMAND.name : INSTALL_COMMAND.newName}
    maxlength={MAX_HOST_BYTES}
    bind:value={typed}
    onkeydown={(event: KeyboardEvent) => {
      // Enter would submit the form and close the dialog.
      if (event.key === 'Enter') event.preventDefault();
    }}
    {@attach (field: HTMLElement) => {
      field.focus();
    }}
  />{/if}
{#if isWrong}<p class="form-problem" role="alert">{WRONG_NAME}</p>{/if}
<p class="soft">
  {hasHub || isUpgrade || former !== undefined ? BY_COMMAND.run : BY_COMMAND.withoutHub}
</p>
<Command {command} />
<p class="soft">
  {isUpgrade ? BY_COMMAND.nextUpgrade : BY_COMMAND.next}
  {former === undefined ? '' : BY_COMMAND.ownName}
</p>
<p class="callout">
  {why}
  {#if visitor.lacksAdmin}
    <a href={link('settings', afterAdmin)}>{SETTINGS.makeAdmin}</a>
  {/if}
</p>
