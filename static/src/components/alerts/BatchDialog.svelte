<!--
  This dialog runs a bulk action, such as acknowledging or silencing. It sends one request for each
  subject, with the user's name and note. A retry sends only the requests that have not succeeded.
-->
<script lang="ts" generics="Subject">
  import { onDestroy, type Snippet } from 'svelte';
  import { sendEach } from '../../lib/alerts/bulk';
  import { MAX_BY_CHARACTERS, MAX_NOTE_CHARACTERS } from '../../lib/generated/constants';
  import { BATCH, NO_NAME } from '../../lib/messages/alert-actions';
  import { RequestError } from '../../lib/request';
  import { announce, confirm } from '../../lib/settings/saved';
  import { loadChoice, storeChoice } from '../../lib/storage';
  import { visitor } from '../../lib/visitor.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';

  interface Props {
    messages: Readonly<Record<'heading' | 'text' | 'note' | 'submit' | 'done', string>>;
    about: string;
    note?: string;
    needsName?: boolean;
    /** Shown at the end in place of `done`. */
    warning?: string | undefined;
    /** Returns the subjects to act on. Throws a `RequestError` if a field is invalid. */
    subjects: () => readonly Subject[];
    send: (subject: Subject, by: string, note: string | undefined) => Promise<void>;
    closed: (isDone: boolean) => void;
    /** Renders further fields. `isBegun` is true once the subjects can no longer be changed. */
    children?: Snippet<[isBegun: boolean]>;
  }
  let {
    messages,
    about,
    note = $bindable(''),
    needsName = false,
    warning,
    subjects,
    send,
    closed,
    children,
  }: Props = $props();

  let name = $state(loadChoice('name') ?? '');
  /** The subjects that remain for a retry. It is set once at least one request has succeeded. */
  let left: readonly Subject[] | undefined = $state.raw();
  let total = $state(0);
  let succeeded = $state(0);
  let isSending = $state(false);
  let isClosed = false;

  onDestroy(() => (isClosed = true));

  async function submit() {
    const wanted = subjects();
    const all = left ?? wanted;
    if (visitor.name === undefined) storeChoice('name', name.trim());
    const [by, text] = [visitor.name ?? (name.trim() || NO_NAME), note.trim() || undefined];
    total = succeeded + all.length;
    isSending = true;
    const outcome = await sendEach(
      all,
      (one) => send(one, by, text),
      () => (succeeded += 1),
      () => isClosed,
    );
    isSending = false;
    if (succeeded > 0) left = outcome.left;
    if (outcome.error) {
      const message = BATCH.failure(outcome.left.length, total, outcome.error);
      throw new RequestError(message, outcome.error.status, message);
    }
    if (warning) announce(undefined, [warning]);
    else if (!isClosed) confirm(messages.done);
  }
</script>

<Dialog
  heading={messages.heading}
  submitLabel={left?.length ? BATCH.retry : messages.submit}
  {submit}
  {closed}
>
  <p class="soft">
    {#if about}<b><bdi>{about}</bdi></b><br />{/if}{messages.text}
  </p>
  {@render children?.(isSending || left !== undefined)}
  {#if visitor.name === undefined}
    <!-- The pattern rejects a name that consists only of spaces. -->
    <Field
      label={BATCH.by}
      hint={needsName ? BATCH.byHint : BATCH.noNameHint}
      required={needsName}
      pattern=".*\S.*"
      maxlength={MAX_BY_CHARACTERS}
      autocomplete="name"
      bind:value={name}
    />
  {/if}
  <Field label={messages.note} maxlength={MAX_NOTE_CHARACTERS} bind:value={note} />
  {#if isSending && total > 1}<p>{BATCH.progress(succeeded, total)}</p>{/if}
</Dialog>

<style>
  b {
    color: var(--ink);
  }
</style>
