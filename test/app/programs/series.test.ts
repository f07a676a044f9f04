import { expect, test } from 'vitest';
import type { ProgramHost } from '../../../src/app/programs/host.ts';
import { Series, type SeriesOptions } from '../../../src/app/programs/series.ts';
import { tempDir } from '../../support/until.ts';

test('a series keeps the signals until its clusters have ended, so that a second one adds no error', async () => {
  const steps: string[] = [];
  const cluster = { name: 'one', end: () => Promise.resolve().then(() => steps.push('the cluster ends')) };
  const host = {
    cluster: 'one',
    root: tempDir(),
    signal: new AbortController().signal,
    start: () => Promise.resolve(cluster),
    takeSignals(handle: (name: string) => void) {
      handle('SIGINT');
      return () => steps.push('the signals go back');
    },
  } as unknown as ProgramHost;
  const options = { jobs: 1, port: null, setup: null, junit: null } as SeriesOptions;
  const series = new Series(host, 'drill', options, { runs: [], doubts: new Set(), warnings: [] });
  await series.start();
  await series.run(() => Promise.reject(new Error('aborted')));
  await series.end();
  expect(steps).toEqual(['the cluster ends', 'the signals go back']);
  expect(series.chooseExit('ok')).toBe(130);
});
