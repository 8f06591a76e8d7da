import { describe, expect, it } from 'vitest';
import { CHART_NAMES } from '../messages/host-page';
import { metricName } from '../messages/metrics';
import { chartsOf, interfaceChartsOf, otherChartsOf, resourcesOf } from './charts';

const chartsFrom = (...series: string[]) => chartsOf(series, CHART_NAMES);
const headings = (...series: string[]) => chartsFrom(...series).map((chart) => chart.heading);

describe('the charts of a host', () => {
  it('are those of the series it sends', () => {
    expect(headings('cpu')).toEqual(['CPU']);
    expect(
      headings('cpu', 'memory', 'disk:/', 'load_1m', 'network:eth0:received', 'temperature:Core 0'),
    ).toEqual(['CPU', 'Memory', 'Load average', 'Network', 'Disk usage', 'Temperatures']);
    expect(headings('memory', 'swap')).toEqual(['Memory and swap']);
  });

  it('show what CPU, memory and disks are used for, when the host sends that', () => {
    expect(
      headings(
        'cpu',
        'cpu_steal',
        'memory',
        'memory_free',
        'disk_writes',
        'disk_read_bytes',
        'busy:sda',
        'inodes:/',
      ),
    ).toEqual([
      'CPU',
      'CPU time',
      'Memory',
      'Memory breakdown',
      'Disk I/O',
      'Disk operations',
      'Disk utilization',
      'Inodes',
    ]);
    const memory = chartsFrom('memory_free', 'memory_cached', 'swap', 'memory');
    expect(memory.map((chart) => resourcesOf(chart))).toEqual([
      ['memory', 'swap'],
      ['memory', 'memory_cached', 'memory_free'],
    ]);
  });

  it('show the sum of all interfaces, and each one if there are several', () => {
    const series = ['eth0', 'wlan:0'].flatMap((name) => [
      `network:${name}:received`,
      `network:${name}:transmitted`,
    ]);
    const [network] = chartsFrom(...series);
    expect(network?.lines[0]?.parts).toEqual(['network:eth0:received', 'network:wlan:0:received']);
    const each = interfaceChartsOf(series, CHART_NAMES);
    expect(each.map((chart) => chart.heading)).toEqual(['Network eth0', 'Network wlan:0']);
    expect(interfaceChartsOf(series.slice(0, 2), CHART_NAMES)).toEqual([]);
    const [once] = chartsOf(series, CHART_NAMES, ['wlan:0']);
    expect(once?.lines[0]?.parts).toEqual(['network:eth0:received']);
  });

  it('have at most six lines, in natural order', () => {
    const series = Array.from({ length: 14 }, (_, i) => `temperature:Core ${i}`).reverse();
    const charts = chartsFrom(...series);
    expect(charts.map((chart) => chart.lines.length)).toEqual([5, 5, 4]);
    expect(charts.flatMap(resourcesOf)).toEqual(series.reverse());
    expect(new Set(charts.map((chart) => chart.id)).size).toBe(3);
  });

  it('are drawn in the units of the server’s table', () => {
    const charts = chartsFrom('cpu', 'disk_reads', 'disk_read_bytes', 'temperature:a');
    expect(charts.map(({ unit }) => unit)).toEqual(['percentage', 'rate', 'operations', 'celsius']);
  });
});

it('each series without a special chart has a plain one, with a free unit in its heading', () => {
  const units = new Map([
    ['cpu', '%'],
    ['figure:queue', 'jobs'],
    ['figure:dump', 'B'],
    ['gpu:0', '%'],
    ['uptime', 's'],
    ['container:db:memory', 'B'],
  ]);
  const charts = otherChartsOf(units, chartsFrom(...units.keys()), metricName);
  expect(charts.map((chart) => [chart.heading, chart.symbol, ...resourcesOf(chart)])).toEqual([
    ['dump', 'B', 'figure:dump'],
    ['queue (jobs)', '', 'figure:queue'],
    ['GPU 0', '%', 'gpu:0'],
  ]);
});
