import { describe, expect, it } from 'vitest';
import { RequestError } from '../request';
import { channelError } from './notifications';

describe('the error of a channel', () => {
  it('is the detail, however the message names the channel', () => {
    const error = new RequestError('status 400', 400, 'in "phone": no url', { detail: 'no url' });
    expect(channelError(error)).toBe('no url');
  });

  it('loses the prefix of an older observer, which sends no detail', () => {
    const error = new RequestError('status 400', 400, 'notification channel phone: no url');
    expect(channelError(error)).toBe('no url');
  });
});
