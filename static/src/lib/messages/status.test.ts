import { describe, expect, it } from 'vitest';
import type { Link, Pipeline } from '../generated';
import * as text from './status';

describe('the notice about the dashboard', () => {
  it('counts down to the next attempt', () => {
    const state = { phase: 'waiting', retryAtMs: 12_300, why: 'lost' } as const;
    expect(text.connectionNotice(state, true, 10_000)).toMatchObject({
      summary: 'Connection to the server lost.',
      next: 'Trying again in 3 s…',
    });
    expect(text.connectionNotice(state, true, 99_000)?.next).toBe('Trying again in 1 s…');
  });

  it('does not call a connection lost that never was', () => {
    const state = { phase: 'waiting', retryAtMs: 1, why: 'unreachable' } as const;
    expect(text.connectionNotice(state, false, 0)?.summary).toBe('The server cannot be reached.');
  });

  it('offers to reload a dashboard of another version', () => {
    const state = { phase: 'waiting', retryAtMs: 1, why: 'incompatible' } as const;
    expect(text.connectionNotice(state, true, 0)).toMatchObject({ action: 'reload' });
  });

  it('is absent while the dashboard is connected, and while it opens', () => {
    expect(text.connectionNotice({ phase: 'open' }, true, 0)).toBeNull();
    expect(text.connectionNotice({ phase: 'connecting' }, false, 0)).toBeNull();
  });
});

it('the state of the dashboard is no better in the head than in the notice', () => {
  const open = { phase: 'open' } as const;
  expect(text.connectionCondition(open, false, true).text).toBe('connected');
  expect(text.connectionCondition(open, true, true).text).toBe('no data');
  expect(text.connectionCondition(open, true, false).text).toBe('offline');
  // A message that arrives while the browser is offline was already in transit.
  expect(text.connectionCondition(open, false, false).text).toBe('connected');
  expect(text.connectionCondition({ phase: 'connecting' }, false, false).text).toBe('offline');
});

describe('the state of the broker', () => {
  it('is unknown while the dashboard itself receives nothing', () => {
    const link = { state: 'up', since_ms: 0 } as const;
    expect(text.brokerCondition(link, true).text).toBe('connected');
    expect(text.brokerCondition(link, false).text).toBe('unknown');
  });

  it('comes with its reason, which ends in one full stop', () => {
    const link = { state: 'down', since_ms: 0, reason: 'connection refused.' } as const;
    expect(text.brokerNotice(link)?.why).toBe('Reason: connection refused.');
    expect(text.brokerNotice({ state: 'up', since_ms: 0 })).toBeNull();
  });

  it('is unknown when only a newer server has a word for it', () => {
    const link = { state: 'resting', since_ms: 0 } as unknown as Link;
    expect(text.brokerCondition(link, true).text).toBe('unknown');
    expect(text.brokerNotice(link)?.summary).not.toBe('');
  });
});

describe('missing analyses', () => {
  const LAST_MS = new Date(2026, 10, 20, 14, 3, 12).getTime();
  const notice = (state: string, more: Partial<Pipeline> = {}) => {
    const pipeline = { state, since_ms: LAST_MS, ...more };
    return text.pipelineNotice(pipeline as Pipeline, LAST_MS + 60_000);
  };

  it('have no notice while analyses arrive', () => {
    expect(notice('flowing')).toBeNull();
  });

  it('are blamed on the analyzers when measures wait for one', () => {
    expect(notice('no_analyzer', { waiting_measures: 1_200 })?.summary).toBe(
      'No analyzer is running: 1,200 samples are waiting.',
    );
    expect(notice('no_analyzer', { waiting_measures: 1 })?.summary).toBe(
      'No analyzer is running: 1 sample is waiting.',
    );
    expect(notice('no_analyzer')?.summary).toBe('No analyzer is running.');
    expect(notice('no_analyzer')?.command).toContain('resources-analyzer');
  });

  it.each(['idle', 'stalled', 'unknown', 'of a newer server'])(
    'in the state "%s" are shown with the time of the last one and the command that finds the cause',
    (state) => {
      expect(notice(state)?.summary).toMatch(/^No new data since 0?[12]4?:03:12.*\.$/);
      expect(notice(state)?.command).toBe('resources doctor');
      expect(notice(state)).not.toHaveProperty('why');
      expect(notice(state, { waiting_measures: 30 })?.why).toBe('30 samples are waiting.');
    },
  );
});

describe('a queue that the server may not see', () => {
  it('is called so, with the right that is missing', () => {
    const why = text.pipelineNotice({ state: 'hidden', since_ms: 0 }, 0)?.why;
    expect(why).toContain('not allowed to see');
    expect(why).toContain('permission to write');
  });
});

describe('history and alerts', () => {
  it('are mentioned only while they cannot be written', () => {
    expect(text.historyLag({ state: 'on' }, true)).toBeNull();
    expect(text.historyLag({ state: 'off' }, true)).toBeNull();
    expect(text.historyLag(undefined, true)).toBeNull();
    expect(text.alertsLag({ state: 'on' }, true)).toBeNull();
    const lagging = { state: 'lagging', reason: 'the disk is full.' } as const;
    expect(text.historyLag(lagging, false)).toBeNull();
    expect(text.historyLag(lagging, true)?.explanation).toContain(
      'cannot be written: the disk is full. The',
    );
    expect(text.alertsLag(lagging, true)?.explanation).toContain('They are still shown.');
  });
});
