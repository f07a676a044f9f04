import { expect, test } from 'vitest';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { isJobQueue } from '../../../../../src/app/testing/sweep/datasets/job-records.ts';
import { commits, data, hash, trapped } from './builders.ts';

test.for([
  ['outbox', '', true],
  ['mails', 'attempts last_error', true],
  ['mails', 'attempts to', false],
  ['mails', 'worker last_error', false],
  ['users', 'attempts locked_until', false],
] as const)('%s (%s) holds jobs: %s', ([name, fields, expected]) => {
  expect(isJobQueue(name, fields.split(' '))).toBe(expected);
});

const job = (fields: string) =>
  data(
    hash('job:1', Object.fromEntries(fields.split(' ').map((field) => field.split('=') as [string, string]))),
  );

test.for<[clean: string, found: string, remaining: string[], options?: { isErased?: true; lacks?: true }]>([
  ['state=x attempts=1', 'state=x attempts=2', []],
  ['state=x attempts=1', 'state=x attempts=3', ['attempts']],
  ['state=x attempts=1', 'state=x attempts=2', ['attempts'], { lacks: true }],
  ['state=x attempts=1', 'state=x', ['attempts']],
  ['state=x attempts=1 total=1', 'state=x attempts=2 total=2', ['total']],
  ['to=x attempts=1', 'to=x attempts=2', ['attempts']],
  ['to=x attempts=1', 'to=x attempts=2', [], { isErased: true }],
  ['to=x', 'to=x attempts=0', ['attempts']],
  ['state=x attempts=1 worker=a', 'state=x attempts=1', ['worker']],
  ['state=x worker=a', 'state=x worker=b', []],
  ['state=x', 'state=x worker=b', ['worker']],
  ['attempts=1', 'attempts=2 error=lost', []],
  ['attempts=1', 'attempts=1 error=lost', ['error']],
  ['attempts=1', 'attempts=1 error=lost', [], { isErased: true }],
])('a job with %s may have %s after a retry, except for %j', ([clean, found, remaining, options = {}]) => {
  const runs = new CleanRuns({
    start: data(),
    ends: [job(clean), job(clean)],
    commits: [commits('a b'), commits('a b')],
    ignore: [],
    ...(options.isErased && { only: () => true }),
  });
  const { places = [] } = runs.compare(job(found), ...trapped[options.lacks ? 'lacking' : 'repeated']);
  expect(places).toEqual(remaining.map((field) => `job:*.${field}`));
});
