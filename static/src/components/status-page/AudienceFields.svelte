<!-- These fields set a status page's language, and whether it is private. -->
<script lang="ts">
  import { OPTIONS } from '../../lib/messages/status-page';
  import SelectField from '../../ui/SelectField.svelte';

  interface Props {
    language: string;
    isPrivate: boolean;
    /** Whether the operator's file has made the page private. */
    isFixed?: boolean;
  }
  let { language = $bindable(), isPrivate = $bindable(), isFixed = false }: Props = $props();
</script>

<SelectField
  label={OPTIONS.language}
  hint={language === 'en' ? undefined : OPTIONS.unreviewed}
  options={Object.keys(OPTIONS.languages)}
  textOf={(code: string) => OPTIONS.languages[code] ?? code}
  bind:value={language}
/>
<label class="form-choice"
  ><input type="checkbox" disabled={isFixed} bind:checked={isPrivate} />{OPTIONS.private}</label
>
