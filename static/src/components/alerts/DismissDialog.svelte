<!--
  This dialog ends an alert about missing data. The user confirms that an item, such as a container,
  was removed on purpose, or that a whole kind of items, such as all containers, is no longer
  reported and should be ignored.
-->
<script lang="ts">
  import { LIST, partsOf } from '../../lib/alerts/kinds';
  import { dismissItem, ignoreList } from '../../lib/messages/diagnosis';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import Dialog from '../../ui/Dialog.svelte';

  const { host, resource, closed }: { host: string; resource: string; closed: () => void } =
    $props();

  const rules = settingsOf('rules');
  const [kind, name] = $derived(partsOf(resource));
  const messages = $derived((kind === LIST ? ignoreList : dismissItem)(name, host));
  const edit = $derived(
    kind === LIST
      ? { path: ['host', host, 'lists', name], value: { enabled: false } }
      : { path: ['host', host, 'dismissed', resource], value: true },
  );
</script>

<Dialog
  heading={messages.heading}
  submitLabel={messages.submit}
  submit={() => rules.change([edit])}
  {closed}
>
  <p>{messages.text}</p>
</Dialog>
