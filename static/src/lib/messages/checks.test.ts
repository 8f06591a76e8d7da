import { describe, expect, it } from 'vitest';
import { alertOf } from '../alerts/fixtures';
import { CHECKS_HOST } from '../alerts/kinds';
import { chartLink } from '../alerts/chart-link';
import { subjectLink } from '../alerts/list';
import { sampleCheck, sampleTimes } from '../checks/fixtures';
import { parseFilter } from '../filter/filter';
import { alertMatcher } from '../filter/match';
import { storeOf } from '../live/fixtures';
import * as alertMessages from './alerts';
import { alertsName } from './alert-actions';
import * as messages from './checks';
import { itemValue } from './lists';
import * as uptime from './uptime';

const plain = (text: string) => text.replaceAll('\u00a0', ' ');

describe('a check in words', () => {
  it('names its worst location while it is up', () => {
    const failing = { vote: 'down', text: 'refused' } as const;
    const check = sampleCheck([{ vote: 'unknown' }, failing, {}, {}]);
    expect(messages.locationsPassing(check)).toBe('2 of 4 up');
    expect(messages.causeOf(check)).toBe('Down from p2: refused (and 1 more)');
    expect(messages.causeOf(sampleCheck([{}, { vote: 'cut_off' }]))).toBe('p2 has no connectivity');
    expect(messages.causeOf(sampleCheck([{}]))).toBe('');
    expect(messages.causeOf({ ...check, verdict: 'down', cause: 'status 503' })).toBe('status 503');
  });

  it('says when its rule needs more locations than it has', () => {
    expect(messages.agreement(sampleCheck([{}, {}], { places_needed: 2 }))).not.toContain('never');
    expect(messages.agreement(sampleCheck([{}, {}], { places_needed: 3 }))).toContain('never down');
  });

  it.each([
    [89.9, '89 d left'],
    [0.25, '6 h left'],
    [-2.5, 'expired 2 d ago'],
  ])('has a certificate with %f days', (days, text) => {
    expect(plain(messages.certificateLeft({ days }))).toBe(text);
  });

  it('has short numbers in a list', () => {
    const of = (value: number, unit: string) => plain(itemValue({ value, unit }));
    expect([of(123.456, 'ms'), of(1.234, 'ms'), of(61.27, 'd')]).toEqual([
      '123 ms',
      '1.2 ms',
      '61.3 d',
    ]);
  });
});

describe('uptime in words', () => {
  it('is 100% only without an outage, and unknown without a percentage', () => {
    expect(uptime.percent(sampleTimes({ up_ms: 1, percent: 100 }))).toBe('100%');
    expect(uptime.percent(sampleTimes({ down_ms: 1, percent: 99.999 }))).toBe('99%');
    expect(uptime.percent(sampleTimes({ down_ms: 1, percent: 100 }))).toBe('99%');
    expect(uptime.percent(sampleTimes({ down_ms: 1, percent: 0 }))).toBe('0%');
    expect(uptime.percent(sampleTimes({ unknown_ms: 1 }))).toBe('unknown');
  });

  it('names every part of the time, and how little of it counts', () => {
    const times = sampleTimes({ up_ms: 291_000, down_ms: 9_000, unknown_ms: 9e6, percent: 97 });
    const during = (total: typeof times) => plain(uptime.coverage(total));
    expect(plain(uptime.summary(times))).toBe('97%: up 4 min, down 9 s, unknown 2.5 h');
    expect(during(times)).toBe('5 min of data');
    expect(during({ ...times, unknown_ms: 1_000 })).toBe('');
  });
});

describe('an alert about checks', () => {
  const failed = (host: string, resource: string) => alertOf({ kind: 'failed', host, resource });

  it.each([
    ['check:shop', 'Check shop: down or failed'],
    ['certificate:shop', 'Certificate for shop: down or failed'],
  ])('about %s names the check, and leads to it', (resource, rule) => {
    const alert = failed(CHECKS_HOST, resource);
    expect(alertMessages.subjectName(alert)).toBe('shop');
    expect(alertMessages.rule(alert)).toBe(rule);
    expect(subjectLink(alert)).toBe('#/checks/shop');
    expect(chartLink(alert, alert.since_ms)).toMatch(/^#\/checks\/shop\?from=\d+&to=\d+$/);
    const matches = (text: string) => alertMatcher(parseFilter(text), storeOf(), 0)(alert);
    expect([matches('shop'), matches('mail')]).toEqual([true, false]);
  });

  it('never leads to the page of a pseudo-host', () => {
    expect(chartLink(failed(CHECKS_HOST, 'newer'), 0)).toMatch(/^#\/alerts\?show=history/);
  });

  it('of a location that is cut off leads to its list', () => {
    const alert = failed('fra', 'cut-off');
    expect(chartLink(alert, 0)).toMatch(/^#\/hosts\/fra\?.*resource=list:check$/);
  });

  it('is counted apart from those of hosts', () => {
    const list = ['check:a', 'certificate:a', 'check:b'].map((one) => failed(CHECKS_HOST, one));
    expect(alertsName([...list, alertOf()])).toBe('4 alerts of 1 host and 2 checks');
  });
});
