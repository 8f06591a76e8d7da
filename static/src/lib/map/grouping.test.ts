import { describe, expect, it } from 'vitest';
import { noCounts, type Status } from '../fleet/status';
import {
  arrange,
  isSameArrangement,
  namePart,
  parseGrouping,
  tally,
  type Arrangement,
  type GroupableHost,
  type Grouping,
} from './grouping';

interface TestHost extends GroupableHost {
  readonly status?: Status;
}

function arranged(hosts: readonly TestHost[], grouping: Grouping): Arrangement {
  return arrange(
    hosts.map((_, index) => index),
    grouping,
    (index) => hosts[index],
    (index) => hosts[index]?.status ?? 'ok',
  );
}

const named = (...names: string[]): TestHost[] => names.map((host) => ({ host }));

/** Formats an arrangement as each group's key and host indices: `web-:0,2 db-:1`. */
function written({ order, groups }: Arrangement): string {
  return groups
    .map(({ kind, key, first, end }) => `${key || kind}:${order.slice(first, end).join(',')}`)
    .join(' ');
}

describe('namePart', () => {
  it.each([
    ['web-12', 'web-'],
    ['web-12.fra.example.com', 'web-'],
    ['web01', 'web'],
    ['web-eu-3', 'web-eu-'],
    ['db-primary', 'db-'],
    ['api-7d9f8b6c5-x2x4z', 'api-7d9f8b6c5-'],
    ['db_replica', 'db_'],
    ['alpha', 'alpha'],
    ['alpha.example.com', 'alpha'],
    ['-a', '-a'],
    ['10.0.0.7', '10.0.0.'],
    ['7', ''],
  ])('is of %s: %s', (host, part) => {
    expect(namePart(host)).toBe(part);
  });
});

describe('parseGrouping', () => {
  it('knows every grouping of the map', () => {
    for (const text of ['none', 'level', 'name', 'label:role', 'label:a:b']) {
      expect(parseGrouping(text)).toBe(text);
    }
  });

  it('reads anything else as no grouping', () => {
    for (const text of [undefined, null, '', 'label:', 'label', 'colour']) {
      expect(parseGrouping(text)).toBe('none');
    }
  });
});

describe('arrange', () => {
  it('keeps the given order without a grouping', () => {
    expect(written(arranged(named('b', 'a'), 'none'))).toBe('all:0,1');
    expect(arranged([], 'none').groups).toEqual([]);
  });

  it('puts the most urgent status first and leaves out statuses without hosts', () => {
    const hosts = [
      { host: 'a', status: 'ok' },
      { host: 'b', status: 'critical' },
      { host: 'c', status: 'ok' },
      { host: 'd', status: 'offline' },
    ] as const;
    expect(written(arranged(hosts, 'level'))).toBe('offline:3 critical:1 ok:0,2');
  });

  it('puts the largest group of names first, and equal ones by name', () => {
    const hosts = named('db-1', 'web-1', 'api-1', 'web-2', 'db-2', 'web-3', 'api-2');
    expect(written(arranged(hosts, 'name'))).toBe('web-:1,3,5 api-:2,6 db-:0,4');
  });

  it('merges hosts without a group, unless there is only one', () => {
    expect(written(arranged(named('web-1', 'alpha', 'web-2', 'beta'), 'name'))).toBe(
      'web-:0,2 others:1,3',
    );
    expect(written(arranged(named('web-1', 'alpha', 'web-2'), 'name'))).toBe('web-:0,2 alpha:1');
  });

  it('puts hosts without the label last, however many', () => {
    const hosts = [{ host: 'a' }, { host: 'b' }, { host: 'c', labels: { role: 'web' } }];
    expect(written(arranged(hosts, 'label:role'))).toBe('web:2 unlabelled:0,1');
  });

  it('finds no label that is named like a built-in property', () => {
    expect(written(arranged([{ host: 'a', labels: { role: 'web' } }], 'label:constructor'))).toBe(
      'unlabelled:0',
    );
  });

  it('has each host once, whatever the number of groups', () => {
    const hosts = Array.from({ length: 500 }, (_, i) => ({
      host: `h${i}`,
      labels: { n: String(i % 250) },
    }));
    const { order, groups } = arranged(hosts, 'label:n');
    expect([...order].sort((a, b) => a - b)).toEqual(hosts.map((_, i) => i));
    expect(groups.length).toBeLessThanOrEqual(61);
    expect(groups.at(-1)?.kind).toBe('others');
    expect(groups.at(-1)?.end).toBe(500);
  });
});

describe('isSameArrangement', () => {
  const hosts = named('web-1', 'db-1', 'web-2', 'db-2');
  it('notices another order and other headings', () => {
    const one = arranged(hosts, 'name');
    expect(isSameArrangement(one, arranged(hosts, 'name'))).toBe(true);
    expect(isSameArrangement(one, arranged(hosts, 'none'))).toBe(false);
    expect(isSameArrangement(one, arranged([...hosts].reverse(), 'name'))).toBe(false);
  });
});

it('each group is counted by itself', () => {
  const statuses = ['ok', 'unknown', 'offline', 'critical', 'ok'] as const;
  const tallies = tally(
    {
      order: Uint32Array.of(4, 2, 0, 1, 3),
      groups: [
        { kind: 'name', key: 'a', first: 0, end: 2 },
        { kind: 'name', key: 'b', first: 2, end: 5 },
      ],
    },
    (index) => statuses[index] ?? 'ok',
  );
  expect(tallies).toEqual([
    { hosts: 2, counts: { ...noCounts(), ok: 1, offline: 1 } },
    { hosts: 3, counts: { ...noCounts(), ok: 1, unknown: 1, critical: 1 } },
  ]);
});
