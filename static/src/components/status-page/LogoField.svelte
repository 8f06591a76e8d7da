<!-- This field uploads, previews and removes the logo of the status page. -->
<script lang="ts">
  import { LOGO } from '../../lib/messages/status-page';
  import type { Form } from '../../lib/settings/form.svelte';
  import { logoOf } from '../../lib/status-page/logo';
  import Field from '../../ui/Field.svelte';

  interface Props {
    form: Form;
    /** The logo as a data URL, or empty if there is none. */
    value: string;
    /** Whether the operator's file has a logo. A logo uploaded here overrides it. */
    hasOperatorLogo: boolean;
  }
  let { form, value = $bindable(), hasOperatorLogo }: Props = $props();

  let input: HTMLInputElement | undefined = $state();
  let picker: HTMLElement | undefined = $state();

  async function pick({ currentTarget }: { currentTarget: HTMLInputElement }) {
    const file = currentTarget.files?.[0];
    // Clear the input, so that picking the same file again fires another change event.
    currentTarget.value = '';
    if (file) await form.run(async () => (value = await logoOf(file)));
  }

  function remove() {
    value = '';
    picker?.focus();
  }
</script>

<Field label={LOGO.label} path={['logo']} hint={hasOperatorLogo ? LOGO.fromFile : undefined}>
  {#snippet children(attributes)}
    <div class="cluster">
      {#if value}<img src={value} alt={LOGO.preview} />{/if}
      <input type="file" accept="image/*" hidden bind:this={input} onchange={pick} />
      <button
        type="button"
        {...attributes}
        aria-label={value ? LOGO.replace : LOGO.upload}
        bind:this={picker}
        onclick={() => input?.click()}
      >
        {value ? LOGO.replace : LOGO.upload}
      </button>
      {#if value}<button type="button" onclick={remove}>{LOGO.remove}</button>{/if}
    </div>
  {/snippet}
</Field>

<style>
  img {
    max-width: min(240px, 100%);
    max-height: 48px;
  }
</style>
