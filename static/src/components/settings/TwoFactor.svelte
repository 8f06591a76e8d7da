<!-- This section lets the signed-in user turn two-factor authentication on or off. -->
<script lang="ts">
  import { tick } from 'svelte';
  import type { NewTotpKey, RecoveryCodes, SecondFactorStatus } from '../../lib/generated';
  import { RECOVERY, TWO_FACTOR, SET_UP, TURN_OFF } from '../../lib/messages/two-factor';
  import { send } from '../../lib/request';
  import { Form } from '../../lib/settings/form.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import SectionHead from './SectionHead.svelte';

  const { status, changed }: { status: SecondFactorStatus; changed: () => void } = $props();

  const FEW_CODES = 3;

  /** Tracks the request that is made before a dialog opens. Each dialog has its own form. */
  const form = new Form();

  let newKey: NewTotpKey | undefined = $state.raw();
  let recoveryCodes: string[] | undefined = $state.raw();
  let isRemoving = $state(false);
  let password = $state('');
  let code = $state('');
  let button: HTMLButtonElement | undefined = $state();

  async function open() {
    if (status.is_on) {
      isRemoving = true;
      return;
    }
    await form.run(async () => {
      newKey = await send<NewTotpKey>('POST', 'second-factor/key');
    });
  }

  async function turnOn() {
    const proof = { password, key: newKey?.key, code };
    recoveryCodes = (await send<RecoveryCodes>('POST', 'second-factor', proof)).recovery_codes;
  }

  function closed() {
    newKey = undefined;
    isRemoving = false;
    password = '';
    code = '';
    changed();
  }

  async function closeCodes() {
    recoveryCodes = undefined;
    await tick();
    button?.focus();
  }
</script>

{#snippet passwordField()}
  <Field
    label={TWO_FACTOR.password}
    path={['password']}
    type="password"
    autocomplete="current-password"
    required
    bind:value={password}
  />
{/snippet}

<SectionHead
  heading={TWO_FACTOR.heading}
  help={status.is_on ? TWO_FACTOR.on(status.recovery_codes_left) : TWO_FACTOR.off}
>
  <button type="button" onclick={open} bind:this={button}>
    {status.is_on ? TURN_OFF.open : SET_UP.open}
  </button>
</SectionHead>
{#if status.is_on && status.recovery_codes_left <= FEW_CODES}
  <p class="callout">{TWO_FACTOR.fewLeft}</p>
{/if}
<FormProblem {form} />

{#if newKey}
  <Dialog heading={SET_UP.heading} submitLabel={SET_UP.submit} submit={turnOn} {closed}>
    <p>{SET_UP.scan}</p>
    <div class="picture">
      {#await import('./QrCode.svelte') then { default: QrCode }}
        <QrCode text={newKey.uri} label={SET_UP.picture} />
      {:catch}
        <!-- If the QR code fails to load, the user can still type the key below. -->
      {/await}
    </div>
    <p class="soft">{SET_UP.type}</p>
    <Command command={newKey.key.replace(/.{4}(?!$)/g, '$& ')} />
    <div class="form-row">
      <Field
        label={SET_UP.code}
        path={['code']}
        inputmode="numeric"
        autocomplete="one-time-code"
        required
        autofocus
        bind:value={code}
      />
      {@render passwordField()}
    </div>
    <p class="soft">{SET_UP.others}</p>
  </Dialog>
{:else if recoveryCodes}
  <Dialog heading={RECOVERY.heading} closed={closeCodes}>
    <p>{RECOVERY.text}</p>
    <Command command={recoveryCodes.join('\n')} />
  </Dialog>
{:else if isRemoving}
  <Dialog
    heading={TURN_OFF.heading}
    submitLabel={TURN_OFF.submit}
    submit={() => send('POST', 'second-factor/removal', { password })}
    isDangerous
    {closed}
  >
    <p>{TURN_OFF.text}</p>
    {@render passwordField()}
  </Dialog>
{/if}

<style>
  /* Reserve the QR code's height, so that the fields do not move when it loads. */
  .picture {
    display: grid;
    min-height: 12.5rem;
  }
</style>
