/** Defines the texts of the dialog that imports checks and jobs. */

const counted = (count: number, one: string) => `${count} ${one}${count === 1 ? '' : 's'}`;

export const IMPORT = {
  heading: 'Import checks and jobs',
  text: 'Choose Uptime Kuma’s kuma.db, Gatus’s YAML files, or a JSON export from healthchecks. You will see a preview before anything is saved.',
  manual: 'Where to find these files',
  choose: 'Choose files…',
  paste: 'Or paste YAML or JSON',
  preview: 'Preview',
  reading: 'Reading the file…',
  back: 'Back',
  empty: 'Choose a file, or paste its text.',
  oneDatabase: 'Choose only kuma.db. Stop Uptime Kuma before you copy it, so that it is complete.',
  tooLarge: (name: string) => `${name} is too large to upload; the manual shows how to import it.`,
  unreadable: (name: string) => `${name} is neither a database nor UTF-8 text.`,
  found: (tool: string, checks: number, jobs: number, leftOut: number) =>
    `${tool}: ${counted(checks, 'check')} and ${counted(jobs, 'job')}${leftOut > 0 ? `; ${leftOut} left out` : ''}.`,
  notes: 'What is left out or works differently',
  variables:
    'The file uses environment variables. Enter their values to import the entries that use them.',
  useValues: 'Use these values',
  kinds: { check: 'Check', job: 'Job' },
  checks: 'Checks and jobs',
  pages: 'Status pages',
  consent:
    'A page is imported only if you select it. Everything that is listed with it then becomes public, along with the state and uptime of its entries.',
  publish: (title: string) => `Publish ${title}`,
  lacking: (count: number) => `Entries left out, as their checks are not imported: ${count}.`,
  paused: 'paused',
  saved: 'Imported.',
  conflict: (name: string, free: string) =>
    `The name “${name}” is in use. Select this entry to add it as “${free}”.`,
  outside:
    'It needs an environment variable or a file. Enter the value above, or use “resources check import”.',
  nothing: 'Select at least one check or job.',
  someRejected: 'The entries with an error were not imported.',
  pagesRejected: (names: readonly string[]) =>
    `Everything was imported except these status pages: ${names.join(', ')}.`,
  submit: (count: number) => `Import ${count}`,
} as const;
