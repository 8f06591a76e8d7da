/**
 * This setup restores timers, mocks and modules after each test file, because the files share a
 * Vitest worker.
 */

import { afterAll, vi } from 'vitest';

afterAll(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  vi.resetModules();
});
