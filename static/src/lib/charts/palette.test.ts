import { expect, it } from 'vitest';
import { colourNumber } from './palette';

function colours(...series: string[]): number[] {
  const lines = series.map((name) => ({ name, parts: [name] }));
  return lines.map((_, at) => colourNumber({ id: '', heading: '', unit: 'plain', lines }, at));
}

it('a resource has its own colour in every chart', () => {
  const main = ['cpu', 'memory', 'disk:/', 'network:eth0:received'].flatMap((one) => colours(one));
  const others = [
    'container:db:cpu',
    'container:db:memory',
    'disk_read_bytes',
    'network:a:received',
  ];
  expect(new Set(main).size).toBe(4);
  expect(others.flatMap((one) => colours(one))).toEqual(main);
  expect(colours('memory', 'swap')[1]).toBe(colours('swap')[0]);
});

it('the lines of one chart have different colours', () => {
  expect(new Set(colours(...[1, 2, 3, 4, 5, 6].map((one) => `disk:/${one}`))).size).toBe(6);
  expect(colours('cpu', 'cpu', 'cpu')).toEqual([0, 1, 2]);
});
