/** Declares the module that `manual.js` generates from `docs/` when the dashboard is built. */
declare module 'virtual:manual' {
  export interface Page {
    readonly html: string;
    readonly headings: readonly { text: string; anchor: string; depth: number }[];
  }

  /** The name of the first page. */
  export const home: string;
  export const chapters: readonly {
    readonly title: string;
    readonly pages: readonly { name: string; title: string }[];
  }[];
  export const moved: Readonly<Record<string, string>>;
  export const pages: ReadonlyMap<string, () => Promise<Page>>;
  export function loadSections(): Promise<{ default: import('./search').Section[] }>;
}
