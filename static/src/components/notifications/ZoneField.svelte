<!-- This field edits the time zone of all notifications. -->
<script lang="ts">
  import { ZONE } from '../../lib/messages/notifications';
  import type { Tables } from '../../lib/notifications/draft';
  import { followsZone, ZONE_PATH } from '../../lib/notifications/zone';
  import Field from '../../ui/Field.svelte';

  let { tables, value = $bindable() }: { tables: Tables; value: string } = $props();

  const id = $props.id();
</script>

<Field
  label={ZONE.label}
  path={ZONE_PATH}
  hint={ZONE.hint(followsZone([tables.own, tables.page]))}
  placeholder={ZONE.unset}
  list={id}
  bind:value
/>
<datalist {id}>
  {#each Intl.supportedValuesOf('timeZone') as zone (zone)}<option value={zone}></option>{/each}
</datalist>
