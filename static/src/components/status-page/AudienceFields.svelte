<!-- These fields set a status page's language, and whether it is private. -->
<script lang="ts">
  import { LANGUAGES } from '../../lib/generated/constants';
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
  hint={language === LANGUAGES[0] ? undefined : OPTIONS.unreviewed}
  options={LANGUAGES}
  textOf={OPTIONS.languageName}
  bind:value={language}
/>
<label class="form-choice">
  <input type="checkbox" disabled={isFixed} bind:checked={isPrivate} />{OPTIONS.private}
</label>
