import { describe, expect, it } from 'vitest';
import { labelLines, readLabels } from './labels';

describe('labels in a field', () => {
  it('are read as people type them, and written so that they are read again', () => {
    const labels = readLabels(' role = web \n\nurl=http://a/?b=c\nplace: Frankfurt, hall 2\n', []);
    expect(labels).toEqual({ role: 'web', url: 'http://a/?b=c', place: 'Frankfurt, hall 2' });
    expect(readLabels(labelLines(labels).join('\n'), [])).toEqual(labels);
  });

  it('may be bare tags', () => {
    expect(readLabels(' prod \nlab=', [])).toEqual({ prod: '', lab: '' });
    expect(labelLines({ prod: '', role: 'db' })).toEqual(['prod', 'role=db']);
  });

  it('are refused without a name, and twice', () => {
    expect(() => readLabels('=web', [])).toThrow('has no name');
    expect(() => readLabels('a=1\na=2', [])).toThrow('twice');
  });
});
