/** When this page last changed a limit, by `performance.now()`. Charts then read their lines again. */
export const limitsChanged = $state({ atMs: -Infinity });
