import { describe, expect, it } from 'vitest';
import type { Alerting, ChannelStatus } from '../generated';
import { alertingProblem, observerCondition, channelCondition, channelFacts } from './alerting';

const MAIL: ChannelStatus = { name: 'mail', kind: 'email', last_success_ms: 5, last_failure_ms: 2 };
const PHONE: ChannelStatus = {
  ...{ name: 'phone', kind: 'ntfy' },
  ...{ last_failure_ms: 9, last_failure: '401 Unauthorized', failing_since_ms: 3 },
};

const on = (...targets: ChannelStatus[]): Alerting => ({ state: 'on', targets });

describe('the notice about alerting', () => {
  it('says that alerting is off, and since when if that is known', () => {
    const off: Alerting = { state: 'off', targets: [PHONE] };
    expect(alertingProblem(off, 9)).toEqual({
      summary: 'Alerting is off.',
      why: 'The observer has sent no heartbeat.',
    });
    expect(alertingProblem({ ...off, last_sign_ms: 1 }, 9)?.why).toContain('heartbeat since');
  });

  it('shows an error in a file with its line, and which settings are active meanwhile', () => {
    const error = { settings: 'rules', effect: 'The previous rules stay in force' };
    const errors = [{ ...error, cause: 'r.toml, line 3: unknown field' }];
    expect(alertingProblem({ ...on(MAIL), mistakes: errors }, 9)).toEqual({
      summary: 'The rules file has an error.',
      why: 'r.toml, line 3: unknown field. The previous rules stay in force.',
    });
    expect(alertingProblem({ ...on(PHONE), mistakes: [error] }, 9)).toEqual({
      summary: 'The rules file has an error. Notifications to phone keep failing.',
      why: 'The previous rules stay in force. Nobody is notified.',
    });
  });

  it('names the targets that keep failing, and says when no other is left', () => {
    expect(alertingProblem(on(MAIL), 9)).toBeNull();
    const summary = 'Notifications to phone keep failing.';
    expect(alertingProblem(on(MAIL, PHONE), 9)).toEqual({ summary, why: '' });
    expect(alertingProblem(on(PHONE), 9)).toEqual({ summary, why: 'Nobody is notified.' });
    expect(alertingProblem(on(PHONE, PHONE, PHONE), 9)?.summary).toContain('to 3 channels');
  });
});

describe('the status of alerting', () => {
  it.each(['off', 'unknown'] as const)('shows nothing as good while it is %s', (state) => {
    const alerting = { state, targets: [MAIL] };
    expect(observerCondition(alerting).health).not.toBe('good');
    expect(channelCondition(MAIL, alerting).health).toBe('unknown');
  });

  it('calls a target good only when its last attempt succeeded', () => {
    const targets = [MAIL, { ...MAIL, last_failure_ms: 6 }, PHONE, { name: 'new', kind: 'ntfy' }];
    const moods = targets.map((target) => channelCondition(target, on()).health);
    expect(moods).toEqual(['good', 'waiting', 'bad', 'unknown']);
  });

  it('has the last success and the last failure with its cause', () => {
    const [, success, failure] = channelFacts(PHONE, 9);
    expect(success).toBe('Last success: none');
    expect(failure).toMatch(/^Last failure: .*\d.*, 401 Unauthorized$/);
  });
});
