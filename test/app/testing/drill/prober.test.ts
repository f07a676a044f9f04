import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { writeSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeWait, Prober } from '../../../../src/app/testing/drill/prober.ts';
import { ProgramTree } from '../../../../src/app/commands/shared/program/program-tree.ts';
import { tempDir } from '../../../support/until.ts';
import { after, elapse, inVirtualTime, patchProperties } from './virtual-time.ts';

const dir = tempDir();

/** The command of the probes exits as `script` says for its number. Its request reaches the proxy at `hitMs`. */
async function withProber<T>(
  script: (number: number) => readonly [exit: number, tookMs: number],
  work: (prober: Prober) => Promise<T>,
  hitMs = 0,
) {
  const spawn = (
    _file: string,
    _args: unknown,
    { env, stdio }: { env: { REPLAB_PROBE: string }; stdio: number[] },
  ) => {
    const [exitCode, tookMs] = script(Number(env.REPLAB_PROBE));
    const child = Object.assign(new EventEmitter(), { exitCode });
    writeSync(stdio[1]!, `probe ${env.REPLAB_PROBE}`);
    after(tookMs, () => child.emit('exit'));
    return child;
  };
  const cluster = {
    cutClients: (_way: string, hold: (hasHit: () => Promise<boolean>) => unknown) =>
      hold(async () => performance.now() >= hitMs),
  };
  const setting = { variables: {}, dir, signal: new AbortController().signal };
  let number = 0;
  const restore = patchProperties([
    [childProcess, 'spawn', spawn],
    [ProgramTree.prototype, 'end', async () => {}],
  ]);
  return await inVirtualTime(() =>
    work(new Prober(['/bin/sh'], setting, cluster, () => (number += 1))),
  ).finally(restore);
}

test('a probe that outlasts the patience stays open, and gets its result when it ends', async () => {
  await withProber(
    (number) => (number === 1 ? [22, 1600] : [0, 200]),
    async (prober) => {
      expect(await prober.single()).toEqual({ number: 1, burst: null, fromMs: 0, toMs: null, exit: null });
      await prober.single();
      expect(prober.probes).toEqual([
        { number: 1, burst: null, fromMs: 0, toMs: 1600, exit: 22 },
        { number: 2, burst: null, fromMs: 1500, toMs: 1700, exit: 0 },
      ]);
      expect(prober.nowMs).toBe(1700);
      expect(prober.output).toEqual({ failed: 'probe 1', passed: 'probe 2' });
    },
  );
});

test('a pass counts since a moment only if its probe began then or later', async () => {
  await withProber(
    (number) => [number === 2 ? 0 : 1, 10],
    async (prober) => {
      for (let round = 0; round < 3; round += 1) await prober.round();
      expect(prober.probes.map(({ fromMs }) => fromMs)).toEqual([0, 250, 500]);
      expect([250, 251].map((ms) => prober.hasPassedSince(ms))).toEqual([true, false]);
    },
  );
});

test('a burst has the number of its first probe, and ends with its slowest one', async () => {
  await withProber(
    (number) => [0, number === 5 ? 1000 : 10],
    async (prober) => {
      await prober.hold(1, async () => {});
      await prober.burst();
      expect(prober.probes.map(({ burst }) => burst)).toEqual([null, 2, 2, 2, 2, 2, 2, 2, 2]);
      expect(prober.nowMs).toBe(1000);
    },
  );
});

test.for([
  ['a request has reached the proxy', 100, 1000, 100],
  ['the probe has ended without a request', Infinity, 200, 200],
  ['half of the patience is over', Infinity, 1000, 750],
] as const)('the work during a held request begins when %s', async ([, hitMs, tookMs, expectedMs]) => {
  await withProber(
    () => [0, tookMs],
    async (prober) => {
      await prober.hold(1, async () => {});
      expect(prober.nowMs).toBe(expectedMs);
      await elapse(tookMs);
    },
    hitMs,
  );
});

test('a probe that replab ends stays open, because a hang must not look like a failure', async () => {
  await withProber(
    () => [143, 2000],
    async (prober) => {
      await prober.single();
      await prober.end();
      await expect(prober.wait(1000)).rejects.toThrow('aborted');
      expect(prober.probes).toMatchObject([{ exit: null, toMs: null }]);
    },
  );
});

test('a line of progress never shows more time than its limit', () => {
  expect(describeWait('waiting', 4000, 10_000)).toBe('waiting: 4s of 10s');
  expect(describeWait('waiting', 24_000, 10_000)).toMatch(/^waiting: 10s are over/);
});
