<!--
  This form creates the first admin and signs them in. It asks for the setup code from the server's
  log.
-->
<script lang="ts">
  import type { FirstAdmin, FirstAdminState } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { FIRST_ADMIN, NEW, OBSTACLES, OWN_PASSWORD } from '../../lib/messages/accounts';
  import { NO_USERS } from '../../lib/messages/sign-in';
  import { send } from '../../lib/request';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { provideForm } from '../../lib/settings/form-context';
  import { visitor } from '../../lib/visitor.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import Field from '../../ui/Field.svelte';
  import FormFooter from '../../ui/FormFooter.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';

  interface Props {
    /** Whether this form is shown instead of the sign-in form. */
    isAlone?: boolean;
    /** With this, the form is a dialog that an action waits for. */
    closed?: (isDone: boolean) => void;
  }
  const { isAlone = false, closed }: Props = $props();

  const id = $props.id();
  const form = provideForm(new Form());
  let availability: FirstAdminState | undefined = $state();
  /** The command for this kind of hub that shows the code, or else adds the admin. */
  let hubCommand: string | undefined = $state();
  let code = $state('');
  let name = $state('');
  let password = $state('');
  let repeated = $state('');

  void form.run(async () => {
    ({ state: availability, command: hubCommand } = await send<FirstAdmin>('GET', 'first-admin'));
  });

  async function create() {
    if (password !== repeated) throw validationError(['repeated'], OWN_PASSWORD.differs);
    await visitor.addFirstAdmin({ code, name: name.trim(), password });
    connection.retryNow();
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void form.run(create);
  }
</script>

{#snippet content()}
  {#if availability === 'possible'}
    <p>{FIRST_ADMIN.about}</p>
    <p class="soft">{hubCommand ? FIRST_ADMIN.where : FIRST_ADMIN.terminal}</p>
    {#if hubCommand}<Command command={hubCommand} />{/if}
    <Field label={FIRST_ADMIN.code} path={['code']} required bind:value={code} />
    <Field label={NEW.name} path={['name']} autocomplete="username" required bind:value={name} />
    <div class="form-row">
      <Field
        label={NEW.password}
        path={['password']}
        hint={NEW.passwordHint}
        type="password"
        autocomplete="new-password"
        required
        bind:value={password}
      />
      <Field
        label={FIRST_ADMIN.repeated}
        path={['repeated']}
        type="password"
        autocomplete="new-password"
        required
        bind:value={repeated}
      />
    </div>
  {:else if availability !== undefined}
    {const remedy = $derived(availability === 'needs_https' ? visitor.httpsRemedy : undefined)}
    {const { text, command } = $derived(remedy ?? OBSTACLES[availability])}
    <p>{text}</p>
    {#if command}<Command command={hubCommand ?? command} />{/if}
  {/if}
{/snippet}

{#if closed}
  <!-- The dialog opens with its fields, so that the focus begins in the form. -->
  {#if availability !== undefined || form.error}
    <Dialog
      heading={FIRST_ADMIN.heading}
      submit={availability === 'possible' ? create : undefined}
      submitLabel={FIRST_ADMIN.andContinue}
      {form}
      {closed}
    >
      <p>{FIRST_ADMIN.beforeChange}</p>
      {@render content()}
    </Dialog>
  {/if}
{:else if isAlone && availability === 'users_lost'}
  <EmptyState {...NO_USERS} command={hubCommand ?? NO_USERS.command} />
{:else if availability === undefined}
  <FormProblem {form} />
{:else}
  <form class={['form card', { alone: isAlone }]} aria-labelledby={id} onsubmit={submit}>
    <svelte:element this={isAlone ? 'h2' : 'h3'} {id}>
      {FIRST_ADMIN.heading}
    </svelte:element>
    {#if isAlone && availability !== 'possible'}<p>{FIRST_ADMIN.beforeDashboard}</p>{/if}
    {@render content()}
    {#if availability === 'possible'}
      <FormFooter {form} hasChanges={() => code + name + password !== ''}>
        <button type="submit" class="primary" aria-disabled={form.isBusy}>
          {FIRST_ADMIN.submit}
        </button>
      </FormFooter>
    {/if}
  </form>
{/if}

<style>
  form {
    max-width: 38rem;
  }

  .alone {
    margin: clamp(1rem, 5vh, 4rem) auto 0;
  }
</style>
