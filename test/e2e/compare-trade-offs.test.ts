/** Runs each command of docs/trade-offs.md once, and checks what the page says about its table. */
import { describe, expect, test } from 'vitest';
import { findSample } from '../house/samples.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

/**
 * Returns for each figure its values in the order of the rows. The longer limits keep a busy machine from failing writes, and
 * give it time to rebuild a server.
 */
async function measure(sample: string) {
  const words = /^\$ replab (.*)/.exec(sample)[1].split(' ');
  const more = ['--set', 'within=5s', '--set', 'settle=2m', '--repeat', '1', '--jobs', '1', '--json'];
  const { exit, stdout } = await shell().run([...words, ...more]);
  expect(exit, stdout).toBe(0);
  const { rows } = JSON.parse(stdout) as { rows: { runs: Record<string, number>[] }[] };
  const runs = rows.map((row) => row.runs[0]);
  return Object.fromEntries(Object.keys(runs[0]).map((name) => [name, runs.map((run) => run[name])]));
}

const areInstalled = await Promise.all(['postgres', 'mysql', 'redis', 'etcd'].map(isEngineInstalled));
const some = expect.toSatisfy((value) => value > 0);
const above = (limit: number): unknown => expect.toSatisfy((value) => value > limit);
const anything = expect.anything();

describe('the trade-offs of the manual', { tags: 'full' }, () => {
  test('synchronous replication', async () => {
    const sample = findSample('docs/trade-offs.md', 'sync=0,1,all');
    for (const line of findSample('README.md', 'sync=0,1,all').split('\n')) expect(sample).toContain(line);
    expect(await measure(sample)).toMatchObject({
      lostWrites: [some, 0, 0],
      downtimeMs: [above(1000), above(1000), 'never'],
      writeP50Ms: [some, above(20), above(20)],
    });
  });

  test('the failover timeout', async () => {
    const afterCrash = await measure(findSample('docs/trade-offs.md', 'compare --vary election-timeout'));
    expect(afterCrash).toMatchObject({ downtimeMs: [some, above(5000)], failovers: [some, 1] });
    const afterPause = await measure(findSample('docs/trade-offs.md', 'compare pause'));
    expect(afterPause).toMatchObject({ failovers: [some, 0] });
  });

  test('one leader, several, or none', async () => {
    expect(await measure(findSample('docs/trade-offs.md', '--vary mode='))).toMatchObject({
      lostWrites: [some, 0, 0],
      lostEdits: [anything, some, 0],
      regionDowntimeMs: [above(5900), anything, above(5900)],
      staleReadsPercent: [anything, some, 0],
    });
  });

  test('conflict rules', async () => {
    expect(await measure(findSample('docs/trade-offs.md', '--vary conflict='))).toMatchObject({
      lostWrites: [0, 0, 0, 0],
      lostEdits: [some, some, anything, anything],
      converged: [true, true, true, true],
    });
  });

  test('topologies with a dead node', async () => {
    expect(await measure(findSample('docs/trade-offs.md', '--vary topology='))).toMatchObject({
      lostWrites: [0, 0, 0],
      staleReadsPercent: [anything, anything, some],
    });
  });

  test('quorums', async () => {
    expect(await measure(findSample('docs/trade-offs.md', '--vary r+w='))).toMatchObject({
      staleReadsPercent: [some, 0, 0, 0],
      failedReads: [0, anything, 0, some],
      downtimeMs: [anything, anything, above(2900), anything],
    });
  });

  test('sloppy quorums', async () => {
    const { failedWrites, ...others } = await measure(findSample('docs/trade-offs.md', '--vary sloppy='));
    expect(others).toMatchObject({ lostWrites: [0, 0], staleReadsPercent: [0, some] });
    expect(failedWrites[0]).toBeGreaterThan(failedWrites[1]);
  });

  test.runIf(areInstalled.every(Boolean))('five engines', async () => {
    expect(await measure(findSample('docs/trade-offs.md', '--vary engine='))).toMatchObject({
      lostWrites: [0, 0, anything, 0, 0],
      converged: [true, true, true, true, true],
    });

    // A busy machine can stretch the cut beyond MySQL's `--sync-timeout`, so only `block` is certain to lose nothing.
    const blocking = '$ replab compare --set sync=majority --set engine=mysql --vary on-sync-lost=block';
    expect(await measure(blocking)).toMatchObject({ lostWrites: [0] });
  });
});
