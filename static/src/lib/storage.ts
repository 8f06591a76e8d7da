/**
 * Keeps the user's preferences in the browser's local storage. If the browser forbids storage, they
 * last only until the dashboard is closed.
 */

export function loadChoice(name: string): string | undefined {
  try {
    return localStorage.getItem(`resources.${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Stores a preference; `undefined` deletes it. */
export function storeChoice(name: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`resources.${name}`);
    else localStorage.setItem(`resources.${name}`, value);
  } catch {
    // The caller keeps the choice in memory.
  }
}
