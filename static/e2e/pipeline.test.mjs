/**
 * Tests the dashboard when no analyses arrive, because of the analyzer, of all trackers, or of one
 * host.
 */

import { afterEach, before, beforeEach, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { brokerUrl, it, startAnalyzer, startSimulation, startWeb, useStage } from './harness.mjs';
import { measureOf, stillMeasures } from './hosts.mjs';
import { Indicators, LAST_KNOWN, LATE, NO_ANALYSES } from './indicators.mjs';

const BROKER = brokerUrl('pipeline');

describe('the dashboard without analyses', () => {
  const stage = useStage();
  const indicators = new Indicators(stage);
  let web;
  let analyzer;
  let fleet;

  /**
   * Starts an analyzer with a small prefetch, so that measures wait in the queue when it hangs.
   * With the usual heartbeat, the broker would drop it after 20 s, and the dashboard would say that
   * it is down.
   */
  const startOneAnalyzer = () => startAnalyzer(`${BROKER}?heartbeat=120`, ['--prefetch', '5']);
  const startFleet = () => startSimulation(BROKER, { hosts: 10 });

  before(async () => {
    web = stage.keep(await startWeb(BROKER));
    analyzer = stage.keep(startOneAnalyzer());
    fleet = stage.keep(startFleet());
  });

  beforeEach(async () => {
    await open();
    await indicators.areGood();
  });

  const open = (route = '/') => stage.page.goto(`${web.url}#${route}`);

  /**
   * Checks the indicators of a failure, repairs it even if they are wrong, and waits for the
   * recovery.
   */
  async function checkAndRepair(expected, repair) {
    try {
      await indicators.areBad(expected);
    } finally {
      repair();
    }
    await indicators.areGood();
  }

  it('says that analyzers are down', async () => {
    await analyzer.stop();
    const expected = {
      notice: [
        /No analyzer is running: [\d,]+ samples? (is|are) waiting\./,
        /Start one, with the URL of the broker:/,
        /resources-analyzer --broker-url URL/,
        LAST_KNOWN,
      ],
      link: ['analyzer', 'down', 'bad'],
    };
    await checkAndRepair(expected, () => {
      analyzer = stage.keep(startOneAnalyzer());
    });
  });

  it('says that measures wait while an analyzer hangs', async () => {
    analyzer.freeze();
    const [happened, ...next] = NO_ANALYSES;
    const expected = {
      notice: [happened, /[\d,]+ samples? (is|are) waiting\./, ...next],
      link: ['analyzer', 'stalled', 'bad'],
    };
    await checkAndRepair(expected, () => analyzer.thaw());
  });

  it('says that analyses stopped when no tracker is sending', async () => {
    await fleet.stop();
    const expected = { notice: NO_ANALYSES };
    await checkAndRepair(expected, () => {
      fleet = stage.keep(startFleet());
    });
  });

  describe('of one host', () => {
    const HOST = 'edge-1';
    let publisher;

    before(async () => {
      publisher = stage.keep(await Publisher.connect(BROKER));
    });

    afterEach(() => publisher.measures(stillMeasures([HOST])));

    const lastMeasure = (interval_ms) =>
      publisher.measures([[HOST, measureOf(HOST, { interval_ms })]]);
    const row = () => stage.page.locator(`[data-host="${HOST}"]`);

    it('says that the host is late', async () => {
      await lastMeasure(1_000);
      await indicators.message(LATE).waitFor();
      await row()
        .getByText(/^Last seen \d/)
        .waitFor();
      await stage.picture('late');
      await open(`/hosts/${HOST}`);
      await stage.page.locator('[data-freshness="late"]').waitFor();
      await stage.picture('late-host');
    });
  });
});
