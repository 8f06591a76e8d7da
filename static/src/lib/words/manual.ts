/** The words around the pages of the manual. */

export const MANUAL = {
  heading: 'Manual',
  pages: 'Pages of the manual',
  search: 'Find a topic',
  noTopic: 'No heading of the manual has these words.',
  reference: 'Reference',
  notLoaded: 'This page of the manual could not be loaded. Reload the page to try again.',
} as const;

export const noPage = (name: string) => `The manual has no page “${name}”. Choose one of these.`;
