/** This file configures Testing Library for component tests. */

import { configure } from '@testing-library/dom';
import { userEvent } from '@testing-library/user-event';

configure({
  // No style sheet is loaded, so checking whether elements are hidden would only cost time.
  defaultHidden: true,
  getElementError: (message) =>
    new Error(`${message?.split('\n')[0]}\nThe page says: ${document.body.textContent}`),
});

// Make user-event add its document listeners now. Listeners that are added later are removed
// whenever a test closes the dashboard.
userEvent.setup();
