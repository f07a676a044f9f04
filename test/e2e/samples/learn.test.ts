// @module-tag full
import { test } from 'vitest';
import { expectSample } from '../../house/samples.ts';
import { until } from '../../support/until.ts';
import { cluster } from '../replab.ts';
import { watch } from '../watching.ts';

/** Otherwise a node that misses heartbeats gets a note on the screen, which depends on the speed of the machine. */
const patient = ['--election-timeout', '1h'];

test('the stale read and the split brain of docs/watching.md look as the manual shows them', async () => {
  const own = await cluster(...patient);
  await own.ok('put', 'city', 'Oslo', '--at', 'n1', '--as', 'alice');
  await own.ok('wait', 'caught-up');
  await own.ok('isolate', 'n1');
  await own.ok('put', 'city', 'Lima', '--at', 'n1', '--as', 'alice');
  await own.ok('get', 'city', '--at', 'n2', '--as', 'bob');
  const checked = await own.run(['check', 'manual', '--as', 'linearizable']);
  expectSample('docs/workloads.md', 'violated  linearizable', checked.stdout);

  await own.ok('promote', 'n2', '--force');
  await own.ok('put', 'city', 'Rome', '--at', 'n2', '--as', 'bob');
  await until('the map of the split brain', async () => {
    const { stdout } = await own.run(['watch', '--once']);
    expectSample('docs/watching.md', 'leader OLD', stdout);
    return true;
  });
});

test('the dashboard has the labels, columns and verdicts that docs/watching.md shows', async () => {
  const own = await cluster(...patient);
  const { terminal } = watch(own);
  await own.ok('load', 'register', '--read', 'follower', '--background');
  await terminal.shows('what it costs');
  await terminal.shows(/n3 +○ follower .* matches up to \d+/);
  await own.ok('partition', 'n1,n2/n3');

  const graphs = [/[▁-█·]{2,}/g, /(?<=└)[─✕]+/g, /\d+(?= ┤)/g, /(?<=for 4s )╌+/g];
  const lags = [/343/g, /~3\.4s/g, /(?<= at | up to )\d+$/gm];
  const rates = [/93(?= writes\/s)/g, /43(?= of the last)/g, /104(?= were stale)/g];
  await until('the dashboard of the partition', () => {
    const screen = terminal.lines().join('\n');
    expectSample('docs/watching.md', 'what it costs', screen, [...graphs, ...lags, ...rates]);
    return true;
  });
});
