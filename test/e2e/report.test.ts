// @module-tag full
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { longLimit, longLimitMs } from '../support/limits.ts';
import { tempDir } from '../support/until.ts';
import { cluster, shell } from './replab.ts';
import type { RunCounts } from '../../src/app/report/facts.ts';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';

interface Reported {
  readonly clusters: readonly (RunCounts & Readonly<Record<'contradictions' | 'notes', readonly string[]>>)[];
}

describe('report', () => {
  test('counts what the loads, `lost` and `check` count, also before a reset', async () => {
    const { ok, json, say } = await cluster();
    const file = join(tempDir(), 'run.html');
    await ok('isolate', 'n1');
    const load = await json<{ ops: number; staleReads: number; writes: { ok: number } }>(
      'load',
      ...'register --ops 200 --rate max --read n2 --settle 0ms'.split(' '),
    );
    await ok('promote', 'n2', '--force');
    await ok('put', 'x', 'kept', '--at', 'n2');
    const lost = JSON.parse((await say(['lost', '--json'])).stdout) as { count: number };
    expect(lost.count).toBe(load.writes.ok);
    await ok('reset');
    await ok('put', 'x', 'two words');

    const [ofLoad] = (await json<Reported>('report', 'l1', '-o', file)).clusters;
    expect(ofLoad).toMatchObject({
      operations: load.ops,
      acknowledgedWrites: load.writes.ok,
      staleReads: load.staleReads,
      lostWrites: lost.count,
    });
    expect(ofLoad!.contradictions.join()).toContain('staleness');
    expect(readFileSync(file, 'utf8')).not.toContain('two words');

    const [whole] = (await json<Reported>('report', '-o', file)).clusters;
    expect(whole).toMatchObject({ operations: load.ops + 2, lostWrites: lost.count });
    expect(/<pre>replab up[^<]*/.exec(readFileSync(file, 'utf8'))?.[0]).toMatch(
      /up -c rerun[^]*isolate -c rerun n1[^]*load -c rerun --seed \d+ --json register[^]*reset -c rerun[^]*put -c rerun x \S+two words/,
    );
  });

  test('a stale read is no lost write, and kept data still have their page', async () => {
    const { ok, json } = await cluster();
    await ok('isolate', 'n3');
    await ok('put', 'x', '1');
    await ok('get', 'x', '--read', 'n3');
    await ok('down', '--keep');
    const [only] = (await json<Reported>('report', 'c1', '-o', join(tempDir(), 'run.html'))).clusters;
    expect(only).toMatchObject({ operations: 2, staleReads: 1, lostWrites: 0, areLostWritesComplete: false });
    expect(only!.contradictions.join()).not.toContain('lost-writes');
  });

  test('a typed read that misses the writes of a load has the same name on the slide as in the picture', async () => {
    const { ok, say, run } = await cluster('--nodes', '2');
    const file = join(tempDir(), 'run.svg');
    await ok('isolate', 'n2');
    await ok(
      'load',
      ...'register --ops 20 --keys 1 --clients 1 --rate max --settle 100ms --seed 1'.split(' '),
    );
    await ok('get', 'l1/k0', '--as', 'alice');
    await say(['get', 'l1/k0', '--as', 'alice', '--read', 'n2']);
    expect((await run(['watch', '--once'])).stdout).toContain('Back in time: alice');
    await ok('report', '-o', file);
    expect(readFileSync(file, 'utf8')).toContain('Back in time: Alice');
  });

  test('the writes of other clients are no contradiction, their loss is named, and no password is', async () => {
    const { ok, json, say, password } = await cluster('--nodes', '2');
    const file = join(tempDir(), 'run.html');
    await ok('load', ...'register --ops 20 --keys 1 --clients 1 --rate max'.split(' '));
    await ok('get', 'l1/k0');
    await ok('isolate', 'n1');
    const n1 = openResp((await json<Snapshot>('status')).nodes[0]!.address.direct!, password());
    await n1.ask(['SET', 'mine', 'precious'], longLimitMs).finally(() => n1.close());
    await ok('get', 'mine');
    await ok('promote', 'n2', '--force');
    await ok('expect', 'lost.acknowledged = 1', '--within', longLimit);
    const [closedPort] = await reservePorts(1);
    await say(['sink', `redis://:SECRET@127.0.0.1:${closedPort}`, '--timeout', longLimit]);
    const [only] = (await json<Reported>('report', '-o', file)).clusters;
    expect(only).toMatchObject({
      contradictions: [],
      areStaleReadsComplete: false,
      areLostWritesComplete: false,
    });
    expect(only!.notes.join('\n')).toMatch(/not checked for l1\/k0 mine[^]*1 acknowledged write is lost/);
    const script = /<pre>replab up[^<]*/.exec(readFileSync(file, 'utf8'))?.[0];
    expect(script).toContain('replab sink');
    expect(script).not.toContain('SECRET');
  });

  test('refuses what it cannot do, and leaves an existing file as it is', async () => {
    const { say } = await cluster('--nodes', '1');
    const dir = tempDir();
    const file = join(dir, 'run.html');
    writeFileSync(file, 'mine');
    const refusals = [
      [['nothing', '-o', file], 4, /There is no run called nothing[^]*there is c1/],
      [[dir, '-o', file], 4, /contains no recorded run/],
      [['l1', '-o', file], 4, /has no history called l1/],
      [['--from', '1h', '-o', file], 3, /leave no time/],
      [['out.html'], 4, /Did you mean `.*report .*-o out\.html`/],
      [['split-brain'], 4, /lab run split-brain --ci --report split-brain\.html/],
      [['-o', file, '--scene', '1'], 3, /--scene needs a slide/],
      [['-o', file], 3, /replab's own HTML report/],
      [['-o', join(dir, 'run.svg'), '--scene', '2'], 3, /There is no scene 2\. This run has 1 scene\./],
      [['-o', dir], 3, /is a folder/],
      [['-o', join(dir, 'notes.md')], 3, /ends in \.html/],
      [['-o', join(dir, 'no/run.html')], 3, /There is no folder/],
    ] as const;
    for (const [words, exit, says] of refusals)
      expect(await say(['report', ...words])).toMatchObject({ exit, stderr: expect.stringMatching(says) });
    expect((await say(['lab', 'run', 'split-brain', '--report', file, '--junit', file])).stderr).toContain(
      'name the same file',
    );
    expect(readFileSync(file, 'utf8')).toBe('mine');
  });
});

const twoClusters = `---
title: Two clusters
minutes: 1
---

# Two clusters

## First

\`\`\`replab weak
up --nodes 1
put x first
down
\`\`\`

## Second

\`\`\`replab fix
up --nodes 1
\`\`\`

\`\`\`replab
put x second
get x --save read
expect 'read.value = "other"'
put x third
\`\`\`
`;

test('a lab that fails has a page with all its clusters, and its kept folder gives the same again', async () => {
  const { say, json } = shell();
  const dir = tempDir();
  const [lab, file, again] = ['two.md', 'lab.html', 'again.html'].map((name) => join(dir, name));
  writeFileSync(lab!, twoClusters);
  const refused = await say(['lab', 'run', lab!, '--report', join(dir, 'no/lab.html')]);
  expect(refused).toMatchObject({ exit: 3, stdout: '' });

  const ran = await say(['lab', 'run', lab!, '--report', file!, '--json']);
  expect(ran.exit, ran.stdout).toBe(1);
  expect(existsSync(file!)).toBe(true);
  const kept = (JSON.parse(ran.stdout) as { labs: { dir: string }[] }).labs[0]!.dir;
  const { clusters } = await json<Reported>('report', kept, '-o', again!);
  expect(clusters.map(({ operations }) => operations)).toEqual([1, 2]);
  const page = readFileSync(file!, 'utf8');
  expect(page).toMatch(/failed[^]*put x third[^]*not run/);
  expect(readFileSync(again!, 'utf8')).toBe(page);

  const slide = join(dir, 'slide.svg');
  expect(await json('report', kept, '-o', slide, '--scene', '2')).toMatchObject({
    scene: { number: 2, total: 2 },
  });
  expect(readFileSync(slide, 'utf8')).toMatch(/^<\?xml[^]*Scene 2 of 2/);
  expect(await say(['report'])).toMatchObject({ exit: 4, stderr: expect.stringContaining('down --keep') });
});
