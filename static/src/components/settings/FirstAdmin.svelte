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
  import EmptyState from '../../ui/EmptyState.svelte';
  import Field from '../../ui/Field.svelte';
  import FormFooter from '../../ui/FormFooter.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';

  /** `isAlone` is true when this form is shown instead of the sign-in form. */
  const { isAlone = false }: { isAlone?: boolean } = $props();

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

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    // Copy the values first, because this form is unmounted as soon as a user exists.
    const admin = { code, name: name.trim(), password };
    await form.run(async () => {
      if (password !== repeated) throw validationError(['repeated'], OWN_PASSWORD.differs);
      await send('POST', 'first-admin', admin);
      if (!(await visitor.signIn(admin.name, admin.password))) await visitor.load();
      connection.retryNow();
    });
  }
</script>

{#if isAlone && availability === 'users_lost'}
  <EmptyState {...NO_USERS} command={hubCommand ?? NO_USERS.command} />
{:else if availability === undefined}
  <FormProblem {form} />
{:else}
  <form class={['form card', { alone: isAlone }]} aria-labelledby={id} onsubmit={submit}>
    <svelte:element this={isAlone ? 'h2' : 'h3'} {id}>
      {FIRST_ADMIN.heading}
    </svelte:element>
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
      <FormFooter {form} hasChanges={() => code + name + password !== ''}>
        <button type="submit" class="primary" aria-disabled={form.isBusy}>
          {FIRST_ADMIN.submit}
        </button>
      </FormFooter>
    {:else}
      {const remedy = $derived(availability === 'needs_https' ? visitor.httpsRemedy : undefined)}
      {const { text, command } = $derived(remedy ?? OBSTACLES[availability])}
      <p>{text}</p>
      {#if command}<Command command={hubCommand ?? command} />{/if}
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
