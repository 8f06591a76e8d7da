<!--
  This dialog adds a user, an access link or an API token. It then shows the secret of a link or
  token, which cannot be shown again.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Role } from '../../../lib/generated';
  import { GROUPS, NEW } from '../../../lib/messages/accounts';
  import { ROLE_DESCRIPTIONS } from '../../../lib/messages/sign-in';
  import type { Accounts } from '../../../lib/settings/accounts.svelte';
  import Command from '../../../ui/Command.svelte';
  import Dialog from '../../../ui/Dialog.svelte';
  import Field from '../../../ui/Field.svelte';

  interface Props {
    kind: keyof typeof GROUPS;
    accounts: Accounts;
    closed: () => void;
  }
  const { kind, accounts, closed }: Props = $props();

  const YEAR_MS = 365 * 86_400_000;
  const inAYear = new Date(Date.now() + YEAR_MS).toISOString().slice(0, 10);

  let name = $state('');
  let password = $state('');
  let until = $state(untrack(() => kind) === 'link' ? inAYear : '');
  let secret: string | undefined = $state();
  let role: Role = $state('viewer');

  const address = $derived(new URL(`#/link/${secret ?? ''}`, document.baseURI).href);

  async function submit(): Promise<boolean> {
    // The link or token expires at the end of that day in the admin's time zone, not in UTC.
    const end = until === '' ? {} : { until: new Date(`${until}T23:59:59`).toJSON() };
    const more = { user: { role, password }, link: end, token: { role, ...end } }[kind];
    ({ secret } = await accounts.add(kind, { name: name.trim(), ...more }));
    return secret === undefined;
  }

  /** Focuses the copy button, because the submit button has disappeared. */
  function focusCopy(made: HTMLElement) {
    made.querySelector('button')?.focus();
  }
</script>

<Dialog
  heading={secret === undefined ? GROUPS[kind].add : NEW.made(kind, name.trim())}
  submit={secret === undefined ? submit : undefined}
  submitLabel={GROUPS[kind].add}
  {closed}
>
  {#if secret === undefined}
    {#if kind === 'link'}<p>{GROUPS.link.help}</p>{/if}
    <Field label={NEW.name} path={['name']} required bind:value={name} />
    {#if kind === 'user'}
      <Field
        label={NEW.password}
        path={['password']}
        hint={NEW.passwordHint}
        type="password"
        autocomplete="new-password"
        required
        bind:value={password}
      />
    {:else}
      <Field
        label={NEW.until}
        path={['until']}
        hint={NEW.untilHint[kind]}
        type="date"
        max="9998-12-31"
        required={kind === 'link'}
        bind:value={until}
      />
    {/if}
    {#if kind !== 'link'}
      <fieldset>
        <legend>{NEW.role}</legend>
        {#each Object.entries(ROLE_DESCRIPTIONS) as [value, text] (value)}
          <label class="form-choice">
            <input type="radio" name="role" {value} bind:group={role} />
            {text}
          </label>
        {/each}
      </fieldset>
    {/if}
  {:else}
    <div class="form" {@attach focusCopy}>
      <p role="status">{NEW.once}</p>
      {#if kind === 'link'}
        <p class="soft">{NEW.page}</p>
        <Command command={address} />
        <p class="soft">{NEW.wall}</p>
        <Command command="{address}/wall" />
      {:else}
        <Command command={secret} />
        <p class="soft">{NEW.header}</p>
      {/if}
    </div>
  {/if}
</Dialog>

<style>
  label {
    width: 100%;
  }
</style>
