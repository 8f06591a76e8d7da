import { expect, it } from 'vitest';
import { metricName } from './metrics';

it.each([
  ['pressure:memory:some', 'Memory pressure (some)'],
  ['pressure:io:full', 'I/O pressure (full)'],
  ['container:db:written_bytes', 'Container db write throughput'],
  ['zpool:tank:data_errors', 'ZFS pool tank data errors'],
  ['disk_free:/var', 'Free space on /var'],
])('the title of %s is "%s"', (name, title) => {
  expect(metricName(name)).toBe(title);
});
