import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { ProgramHost } from '../../../../src/app/testing/host.ts';
import { Series, type SeriesOptions } from '../../../../src/app/testing/series/series.ts';
import { tempDir } from '../../../support/until.ts';

function buildSeries(parts: object) {
  const host = {
    cluster: 'one',
    root: tempDir(),
    signal: new AbortController().signal,
    ...parts,
  } as ProgramHost;
  const options = { jobs: 1, port: null, setup: null, junit: null } as SeriesOptions;
  return new Series(host, 'drill', options, { runs: [], doubts: new Set(), warnings: [] });
}

test('a series keeps the signals until its clusters have ended, so that a second one adds no error', async () => {
  const steps: string[] = [];
  const cluster = { name: 'one', end: () => Promise.resolve().then(() => steps.push('the cluster ends')) };
  const series = buildSeries({
    start: () => Promise.resolve(cluster),
    takeSignals(handle: (name: string) => void) {
      handle('SIGINT');
      return () => steps.push('the signals go back');
    },
  });
  await series.startFirst(1);
  await series.run(() => Promise.reject(new Error('aborted')));
  await series.end();
  expect(steps).toEqual(['the cluster ends', 'the signals go back']);
  expect(series.chooseExit('ok')).toBe(130);
});

test('a series gives up a later start without an error', async () => {
  const start = (_: string, __: unknown, stop: AbortSignal) =>
    once(stop, 'abort').then(() => stop.throwIfAborted());
  const series = buildSeries({ start });
  const stop = new AbortController();
  const started = series.startNext(stop.signal);
  stop.abort();
  expect(await started).toBe(false);
});
