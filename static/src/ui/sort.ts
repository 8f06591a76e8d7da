/** This type describes how a `Table` is sorted. */
export interface Sort {
  /** The id of a column. */
  readonly by: string;
  readonly direction: 'ascending' | 'descending';
}
