/**
 * This is the dashboard's entry point. It starts the theme, the router and the connection to the
 * server, and then mounts `App`.
 */

import { mount } from 'svelte';
import App from './App.svelte';
import { socketUrl } from './lib/address';
import { connection } from './lib/live/connection.svelte';
import { cleanField } from './lib/bidi';
import { printing } from './lib/printing.svelte';
import { whenFirstAdminIsNeeded, whenProxyAsks, whenUnauthorized } from './lib/request';
import { route } from './lib/route.svelte';
import { theme } from './lib/theme.svelte';
import { visitor } from './lib/visitor.svelte';
import { isBroken, worker } from './start';
import './ui/index.css';

theme.start();
printing.start();
visitor.consumeAccessLink();
// Opening an access link in a tab that already shows the dashboard only changes the hash. This
// listener is registered before the router's, so that it consumes the link first.
window.addEventListener('hashchange', () => {
  if (!visitor.consumeAccessLink()) return;
  void visitor.load().then(() => {
    connection.retryNow();
  });
});
whenUnauthorized(() => {
  visitor.renewLink();
});
whenProxyAsks((isAsking) => (connection.needsProxySignIn = isAsking));
whenFirstAdminIsNeeded(() =>
  import('./components/settings/first-admin').then(
    ({ askForFirstAdmin }) => askForFirstAdmin(),
    () => false,
  ),
);
route.start();
window.addEventListener('input', cleanField, { capture: true });

connection.broken = isBroken;
worker.onerror = () => {
  connection.broken = true;
};

connection.start(worker, socketUrl(document.baseURI));

// Mount in a separate task, so that loading the code and rendering do not form one long task.
setTimeout(() => {
  const target = document.getElementById('page');
  if (target === null) throw new Error('the page has no element #page');
  mount(App, { target });
});
