import { once } from 'node:events';
import { expect, test } from 'vitest';
import { Series, type SeriesOptions } from '../../../../src/app/testing/series/series.ts';
import type { StoresRequest } from '../../../../src/app/testing/stores/program-cluster.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';

function buildSeries(startStores: (request: StoresRequest) => Promise<unknown>, context: object = {}) {
  return new Series({
    context: fakeContext({ root: tempDir(), ...context }),
    program: { clusterName: 'one' },
    name: 'drill',
    options: { jobs: 1, port: null, setup: null, junit: null } as SeriesOptions,
    result: { runs: [], doubts: new Set(), warnings: [] },
    startStores,
  });
}

test('a series keeps the signals until its clusters have ended, so that a second one adds no error', async () => {
  const steps: string[] = [];
  const cluster = { name: 'one', end: () => Promise.resolve().then(() => steps.push('the cluster ends')) };
  const series = buildSeries(() => Promise.resolve(cluster), {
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
  const series = buildSeries(({ stop }) => once(stop!, 'abort').then(() => stop!.throwIfAborted()));
  const stop = new AbortController();
  const started = series.startNext(stop.signal);
  stop.abort();
  expect(await started).toBe(false);
});
