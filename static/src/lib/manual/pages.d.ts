/** Made from docs/ by `manual.js` when the page is built. */
declare module 'virtual:manual' {
  const pages: readonly {
    readonly name: string;
    readonly title: string;
    readonly headings: readonly { text: string; anchor: string; depth: number }[];
    /** Its HTML. */
    readonly load: () => Promise<{ default: string }>;
  }[];
  export default pages;
}
