// Generated from the code by `make reference`; do not edit.

import type { Editing } from "./Editing";
export type PartSettings = { editing: Editing, service: string, is_present: boolean, revision: number, own: Record<string, unknown>, own_file?: string, page: Record<string, unknown>, page_file?: string, mistake?: string, };
