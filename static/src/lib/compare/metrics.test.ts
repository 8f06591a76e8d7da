import { expect, it } from 'vitest';
import { comparedMetricOf, otherMetrics, summands } from './metrics';

it('an unknown metric in the address is the CPU', () => {
  for (const id of [undefined, 'constructor', 'disk:']) {
    expect(comparedMetricOf(id).id).toBe('cpu');
  }
});

it('any metric can be compared, also one that only its host knows', () => {
  expect(comparedMetricOf('container:db:memory').name).toBe('Container db memory');
  expect(comparedMetricOf('gpu', new Set(['gpu'])).id).toBe('gpu');
});

it('the other metrics of the hosts are offered once each', () => {
  const sent = new Set(['cpu', 'temperature:Core 0', 'disk:/', 'figure:jobs']);
  expect(otherMetrics('disk:/', sent)).toEqual(['disk:/', 'figure:jobs', 'temperature:Core 0']);
});

it('the network is the sum of the interfaces that no other one counts', () => {
  const series = ['network:eth0:received', 'network:eth0:transmitted', 'network:br0:received'];
  expect(summands('received', series, ['br0'])).toEqual(['network:eth0:received']);
  expect(summands('memory', series, [])).toEqual(['memory']);
});
