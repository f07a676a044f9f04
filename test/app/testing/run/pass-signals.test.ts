import { expect, onTestFinished, test } from 'vitest';
import { passSignals } from '../../../../src/app/testing/run/pass-signals.ts';
import { readProcessTable } from '../../../../src/cluster/os/process-table.ts';
import { until } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';

const findWitness = () =>
  readProcessTable().find(
    (row) => row.parent === process.pid && row.readArgs().join(' ').includes('trap exit QUIT'),
  )!;

test.for([
  ['SIGINT', ['SIGINT', 'SIGUSR2']],
  ['SIGINT', ['SIGUSR2', 'SIGINT']],
  ['SIGQUIT', ['SIGUSR2', 'SIGQUIT']],
] as const)('a %s to the group is not forwarded, if replab receives %j', async ([toGroup, received]) => {
  const forwarded: string[] = [];
  let receive!: (signal: NodeJS.Signals) => void;
  const context = fakeContext({
    takeSignals(handle: typeof receive) {
      receive = handle;
      return () => {};
    },
  });
  onTestFinished(passSignals(context, (signal) => forwarded.push(signal)));
  receive('SIGHUP');
  await until('the witness to answer', () => forwarded.length > 0);

  // After the two signals, `toGroup` comes once more, to replab alone.
  process.kill(findWitness().pid, toGroup);
  for (const signal of [...received, toGroup, 'SIGTERM'] as const) receive(signal);

  await until('the last signal', () => forwarded.includes('SIGTERM'));
  expect(forwarded).toEqual(['SIGHUP', 'SIGUSR2', toGroup, 'SIGTERM']);
});
