<!-- This settings tab shows the files in which the dashboard stores its settings. -->
<script lang="ts">
  import { manualLink } from '../../lib/manual/link';
  import { FILES } from '../../lib/messages/changes';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import PartFile from './PartFile.svelte';
  import SectionHead from './SectionHead.svelte';

  const parts = $derived(
    Object.values(PARTS).filter(({ name }) => name !== 'checks' || visitor.may('admin')),
  );
</script>

<SectionHead heading={FILES.heading} help={FILES.text} manual={manualLink('reference/settings')} />
{#each parts as part (part.name)}<PartFile {part} />{/each}
