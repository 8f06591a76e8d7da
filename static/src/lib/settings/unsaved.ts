/** Holds back navigation, reloading and closing the page while a form has unsaved changes. */

interface GuardedForm {
  hasChanges: () => boolean;
  /** Asks whether to discard the changes, and calls `leave` if the user agrees. */
  ask: (leave: () => void) => void;
}

/** The open forms. A dialog comes after the forms of the view that it covers. */
const forms: GuardedForm[] = [];

const changedForm = () => forms.findLast((form) => form.hasChanges());

// Unlike `hashchange`, the Navigation API's event comes before the router sees the new URL, and can
// be cancelled. A browser without that API navigates without asking.
if ('navigation' in window) {
  navigation.addEventListener('navigate', (event) => {
    const form = event.hashChange && event.cancelable ? changedForm() : undefined;
    if (form === undefined) return;
    event.preventDefault();
    const { key, url } = event.destination;
    form.ask(() => {
      if (event.navigationType === 'traverse') navigation.traverseTo(key);
      else navigation.navigate(url);
    });
  });
}

/** Guards `form` until the returned function is called. */
export function guard(form: GuardedForm): () => void {
  const holdUnload = (event: Event) => {
    if (form.hasChanges()) event.preventDefault();
  };
  forms.push(form);
  addEventListener('beforeunload', holdUnload);
  return () => {
    forms.splice(forms.indexOf(form), 1);
    removeEventListener('beforeunload', holdUnload);
  };
}
