/** What the form for a limit is opened with. */

import type { Scope } from './scope';

export interface LimitRequest {
  /** To choose from; the first is chosen. Without any, a name is typed. */
  readonly metrics: readonly string[];
  /** One host offers itself, its labels and all hosts. Without a scope, the hosts are typed. */
  readonly scope?: Scope | undefined;
  /** Whether the scope cannot be changed. */
  readonly isFixed?: boolean;
}
