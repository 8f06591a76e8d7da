/** Sets up Testing Library for component tests. */

import { configure } from '@testing-library/dom';
import { userEvent } from '@testing-library/user-event';

configure({
  // No style sheet is loaded, so looking for hidden elements only takes time.
  defaultHidden: true,
  getElementError: (message) =>
    new Error(`${message?.split('\n')[0]}\nThe page says: ${document.body.textContent}`),
});

// This adds its listeners to the document now. Those added later are removed with each page.
userEvent.setup();
