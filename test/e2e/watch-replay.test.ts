import { expect, test } from 'vitest';
import { exitCodes } from '../../src/cluster/control/errors/exit-codes.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';
import { expectEnd, watch } from './watching.ts';

test('watch --replay plays a cluster that has ended: on a terminal, as lines, and as one frame', async () => {
  const own = await cluster('--nodes', '3');
  await own.ok('isolate', 'n3');
  await own.ok('put', 'seat', 'Alice');
  await until('the lag', async () => (await own.ok('status')).includes('n3 is 1 entry behind'));
  await own.ok('heal');
  await own.ok('wait', 'caught-up');
  await own.ok('down', '--keep');

  const replay = (...words: readonly string[]) => own.ok('watch', '--replay', 'c1', ...words);
  expect(await replay()).toMatch(/ up [^]* isolate [^]*n3=follower,behind[^]* healed /);
  const snapshots = (await replay('--json'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Snapshot);
  const lagging = snapshots.findLast(
    ({ health, faults }) => faults.length > 0 && health.summary.includes('n3 is 1 entry behind'),
  )!;
  const at = `${lagging.tMs}ms`;
  expect(JSON.parse(await replay('--once', '--json', '--at', at))).toEqual(lagging);
  const once = own.start(['watch', '--replay', 'c1', '--once', '--at', at]);
  expect(await once.ended).toMatchObject({ exit: 0 });
  expect(once.seen.stdout).toMatch(
    /n3 is 1 entry behind[^]*put seat Alice → ok[^]*seat +\(Alice\).*seat +│[^]*REPLAY ‖ paused/,
  );
  expect(await own.say(['watch', '--replay', 'c1', '--at', '1h'])).toMatchObject({
    exit: exitCodes.usage,
    stderr: expect.stringContaining('this run is recorded from') as string,
  });

  const watching = watch(own, `--replay c1 --at ${at}`);
  const { terminal } = watching;
  await terminal.shows('n3 is 1 entry behind');
  expect(terminal.isAlternate()).toBe(true);
  terminal.type('x4 ');
  await terminal.shows('REPLAY ‖ end');
  await terminal.shows(/ok +write +seat +Alice/);
  terminal.type('+++b');
  await terminal.shows('no operation is recorded up to this time');
  terminal.type('q');
  await expectEnd(watching, 0, 'shell again');

  const killed = watch(own, '--replay c1');
  await killed.terminal.shows('REPLAY of c1');
  process.kill(killed.pid(), 'SIGTERM');
  await expectEnd(killed, 143, 'shell again');
});
