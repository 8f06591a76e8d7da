/** Defines the texts of the manual's navigation and search. */

export const MANUAL = {
  heading: 'Manual',
  contents: 'Contents',
  search: 'Search the manual',
  results: 'Search results',
  searching: 'Searching…',
  noResults: 'The manual has none of these words. Try others, or look through the contents.',
  neighbours: 'Previous and next page',
  previous: 'Previous',
  next: 'Next',
  reference: 'Reference',
  internals: 'Internals',
  notLoaded: 'This part of the manual could not be loaded. Reload the dashboard to try again.',
} as const;

export const noPage = (name: string) => `The manual has no page “${name}”. Choose one of these.`;

export const resultCount = (count: number) =>
  count === 1 ? 'One section matches.' : `The ${count} best matches.`;
