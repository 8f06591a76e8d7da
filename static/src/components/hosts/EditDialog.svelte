<!-- This dialog edits a host's display name, labels and note. -->
<script lang="ts">
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { Edit } from '../../lib/generated';
  import { labelLines, readLabels } from '../../lib/hosts/labels';
  import { EDIT } from '../../lib/messages/hosts';
  import { Form } from '../../lib/settings/form.svelte';
  import { PARTS, type Part } from '../../lib/settings/part.svelte';
  import { announce } from '../../lib/settings/saved';
  import { tableAt, valueAt } from '../../lib/settings/values';
  import { visitor } from '../../lib/visitor.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';
  import PartNotice from '../settings/PartNotice.svelte';

  interface Props {
    host: string;
    /** Called before the dialog closes, if the user wants to change the host name itself. */
    rename: () => void;
    closed: () => void;
  }
  const { host, rename, closed }: Props = $props();

  const form = new Form();
  const { rules, hosts } = PARTS;
  const at = (key: string) => ['host', host, key];
  const textIn = (table: unknown, key: string) => (valueAt(table, at(key)) ?? '') as string;

  const dashboardLabels = $derived(tableAt(hosts.state?.page, at('labels')));
  const operatorLabels = $derived(tableAt(hosts.state?.own, at('labels')));
  const trackerLabels = $derived.by(() => {
    const all = Object.entries(fleet.store.info(fleet.indexOf(host) ?? -1)?.labels ?? {});
    const isOfHub = (name: string) =>
      Object.hasOwn(dashboardLabels, name) || Object.hasOwn(operatorLabels, name);
    return Object.fromEntries(all.filter(([name]) => !isOfHub(name)));
  });
  const others = $derived(
    [
      { text: EDIT.fromTracker, lines: labelLines(trackerLabels) },
      { text: EDIT.fromFile, lines: labelLines(operatorLabels) },
    ].flatMap(({ text, lines }) => (lines.length > 0 ? `${text} ${lines.join(', ')}.` : [])),
  );

  const stored = () => ({
    display_name: textIn(rules.state?.page, 'display_name'),
    labels: labelLines(dashboardLabels).join('\n'),
    note: textIn(hosts.state?.page, 'note'),
  });
  /**
   * The values when the form opened. Only fields that differ from them are saved, so concurrent
   * changes to other fields survive.
   */
  let first = stored();
  const fields = $state(stored());

  function editOf(
    key: keyof typeof fields,
    read = (text: string): unknown => text || null,
  ): Edit[] {
    const text = fields[key].trim();
    return text === first[key] ? [] : [{ path: at(key), value: read(text) }];
  }

  const undos: (() => Promise<unknown>)[] = [];

  async function save(part: Part, edits: Edit[]) {
    if (edits.length === 0) return;
    const { id, warnings } = await part.change(edits);
    undos.push(() => part.undo(id));
    // The fields are stored in two files, and a single Undo must revert both changes.
    announce(() => Promise.all(undos.map((undo) => undo())), warnings);
  }

  async function submit() {
    const labels = editOf('labels', (text) => readLabels(text, at('labels')));
    await save(hosts, [...labels, ...editOf('note')]);
    first = { ...first, labels: fields.labels.trim(), note: fields.note.trim() };
    await save(rules, editOf('display_name'));
  }

  /** Saves what was typed first, so that nothing is lost. */
  async function renameInstead({ currentTarget }: { currentTarget: HTMLElement }) {
    const dialog = currentTarget.closest('dialog');
    if (!(await form.run(submit))) return;
    rename();
    dialog?.close();
  }
</script>

<Dialog heading={EDIT.heading(host)} {submit} {form} {closed}>
  <PartNotice part={hosts} />
  <Field
    label={EDIT.displayName}
    hint={EDIT.displayNameHint}
    path={at('display_name')}
    placeholder={textIn(rules.state?.own, 'display_name') || host}
    dir="auto"
    bind:value={fields.display_name}
  />
  {#if visitor.may('admin')}
    <p>
      <button type="button" class="link" onclick={renameInstead}>{EDIT.hostName}</button>
    </p>
  {/if}
  <TextAreaField
    label={EDIT.labels}
    hint={[EDIT.hint, ...others, others.length > 0 ? EDIT.wins : ''].join(' ')}
    path={at('labels')}
    rows={3}
    placeholder={EDIT.example}
    autocapitalize="off"
    spellcheck="false"
    bind:value={fields.labels}
  />
  <TextAreaField
    label={EDIT.note}
    hint={EDIT.noteHint}
    path={at('note')}
    rows={3}
    dir="auto"
    placeholder={textIn(hosts.state?.own, 'note')}
    bind:value={fields.note}
  />
</Dialog>
