/** Choices that the browser keeps. Where it forbids storage, they last until the page is closed. */

export function loadChoice(name: string): string | undefined {
  try {
    return localStorage.getItem(`resources.${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

/** `undefined` deletes the choice. */
export function storeChoice(name: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`resources.${name}`);
    else localStorage.setItem(`resources.${name}`, value);
  } catch {
    // The caller keeps the choice in memory.
  }
}
