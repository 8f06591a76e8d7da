import { describe, expect, it } from 'vitest';
import { parseFilter } from '../filter/filter';
import { HostStore } from '../fleet/store';
import { FIELD, FIELD_COUNT } from '../live/rows';
import { Arranger, type MapRequest } from './arranger.svelte';

/** A fleet whose hosts and levels a test sets. A host at the level HIGH also has an alert. */
class FakeFleet {
  readonly store = new HostStore();
  known = true;
  generation = 1;
  membership = 0;
  version = 0;

  set(host: string, level: number): void {
    const index = this.store.indexOf(host) ?? this.store.size;
    if (!this.store.has(index)) {
      this.store.setInfo(index, { host });
      this.membership += 1;
    }
    const fields = new Float64Array(FIELD_COUNT).fill(NaN);
    fields[FIELD.level] = level;
    this.store.setFields(index, fields, 0);
    const statuses = new Map(this.store.statuses);
    if (level === 2) statuses.set(host, 'critical');
    else statuses.delete(host);
    this.store.statuses = statuses;
    this.version += 1;
  }
}

function setUp() {
  const fleet = new FakeFleet();
  fleet.set('web-10', 0);
  fleet.set('web-2', 2);
  fleet.set('db-1', 0);
  const arranger = new Arranger(fleet);
  const names = () =>
    [...arranger.current.order].map((index) => fleet.store.info(index)?.host).join(' ');
  return { fleet, arranger, names };
}

const request = (grouping: MapRequest['grouping'], filter = ''): MapRequest => ({
  grouping,
  filter: parseFilter(filter),
});

describe('Arranger', () => {
  it('is empty until the fleet is known', () => {
    const { fleet, arranger, names } = setUp();
    const byName = request('none');
    fleet.known = false;
    arranger.update(byName, 0, 0, false);
    expect(names()).toBe('');
    fleet.known = true;
    arranger.update(byName, 1, 0, false);
    expect(names()).toBe('db-1 web-2 web-10');
  });

  it('follows a new request at once, even while the order is frozen', () => {
    const { arranger, names } = setUp();
    arranger.update(request('none'), 0, 0, true);
    arranger.update(request('level'), 1, 0, true);
    expect(names()).toBe('web-2 db-1 web-10');
    arranger.update(request('none', 'web'), 2, 0, true);
    expect(names()).toBe('web-2 web-10');
  });

  it('shows a new host within a second, but not while the order is frozen', () => {
    const { fleet, arranger, names } = setUp();
    const byName = request('none');
    arranger.update(byName, 0, 0, false);
    fleet.set('api-1', 0);
    arranger.update(byName, 999, 0, false);
    arranger.update(byName, 5_000, 0, true);
    expect(names()).toBe('db-1 web-2 web-10');
    arranger.update(byName, 5_250, 0, false);
    expect(names()).toBe('api-1 db-1 web-2 web-10');
  });

  it('arranges the hosts of a new snapshot at once, even while the order is frozen', () => {
    const { fleet, arranger, names } = setUp();
    const byName = request('none');
    arranger.update(byName, 0, 0, false);
    fleet.set('api-1', 0);
    fleet.generation += 1;
    arranger.update(byName, 1, 0, true);
    expect(names()).toBe('api-1 db-1 web-2 web-10');
  });

  it('moves hosts between statuses every two seconds', () => {
    const { fleet, arranger, names } = setUp();
    const byStatus = request('level');
    arranger.update(byStatus, 0, 0, false);
    fleet.set('web-10', 2);
    arranger.update(byStatus, 1_999, 0, false);
    expect(names()).toBe('web-2 db-1 web-10');
    arranger.update(byStatus, 2_000, 0, false);
    expect(names()).toBe('web-2 web-10 db-1');
  });

  it('shows the hosts that match the filter now', () => {
    const { fleet, arranger, names } = setUp();
    const high = request('none', 'level:high');
    arranger.update(high, 0, 0, false);
    expect(names()).toBe('web-2');
    fleet.set('db-1', 2);
    fleet.set('web-2', 1);
    arranger.update(high, 2_000, 0, false);
    expect(names()).toBe('db-1');
  });

  it('keeps its arrangement when no host has moved', () => {
    const { fleet, arranger } = setUp();
    const byStatus = request('level');
    arranger.update(byStatus, 0, 0, false);
    const before = arranger.current;
    fleet.set('web-2', 2);
    arranger.update(byStatus, 2_000, 0, false);
    expect(arranger.current).toBe(before);
  });
});
