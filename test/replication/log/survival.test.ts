import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { compareEpochs, samePosition, type Position } from '../../../src/replication/log/position.ts';
import { survivalOf, type LogHistory } from '../../../src/replication/log/survival.ts';
import { fc } from '../../support/property.ts';

type Entries = readonly Position[];

const step = fc.record({ what: fc.nat(5), node: fc.nat(2), count: fc.nat(4) });

/** Three logs, entry by entry: leaders append, nodes are promoted by force, followers take what the newest leader has. */
function play(steps: readonly { readonly what: number; readonly node: number; readonly count: number }[]) {
  const logs: Entries[] = [[], [], []];
  const written: Position[] = [];
  const append = (node: number, number: number): void => {
    const epoch = { number, disk: diskOf(`n${node + 1}`) };
    const at = { epoch, index: logs[node]!.length + 1 };
    logs[node] = [...logs[node]!, at];
    written.push(at);
  };
  let epoch = 1;
  let leader = 0;
  append(leader, epoch);
  for (const { what, node, count } of steps) {
    if (what === 0) {
      epoch += 1;
      leader = node;
      append(leader, epoch);
    } else if (what < 3) {
      for (let i = 0; i < count; i += 1) append(leader, epoch);
    } else {
      const fork = logs[leader]!.findIndex((at, i) => !samePosition(at, logs[node]![i] ?? at));
      const common = fork < 0 ? logs[node]!.length : fork;
      if (node !== leader) logs[node] = logs[leader]!.slice(0, common + count);
    }
  }
  return { logs, written, leader };
}

function historyOf(log: Entries): LogHistory {
  const starts = log.filter(({ epoch }, i) => i === 0 || compareEpochs(epoch, log[i - 1]!.epoch) !== 0);
  return {
    epochs: starts.map(({ epoch, index }) => ({ epoch, firstIndex: index })),
    last: log.at(-1) ?? { epoch: { number: 0, disk: 0 }, index: 0 },
  };
}

const has = (log: Entries, position: Position): boolean => log.some((at) => samePosition(at, position));

test('where epochs begin tells of each entry what reading all logs would, and what is lost does not come back', async () => {
  const seen = { kept: 0, lost: 0, undecided: 0 };
  await fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 14 }), fc.nat(6), (steps, mask) => {
      const { logs, written, leader } = play(steps);
      const silent = mask < 3 ? mask : null;
      const answered = logs.filter((_, i) => i !== silent);
      for (const position of written) {
        const held = answered.some((log) => has(log, position));
        const overruled = answered.some(
          (log) => !has(log, position) && log.some(({ epoch }) => compareEpochs(epoch, position.epoch) > 0),
        );
        const survival = survivalOf(position, answered.map(historyOf), silent === null);
        if (held) expect(survival).toBe(overruled ? 'undecided' : 'kept');
        else expect(survival).toBe(overruled || silent === null ? 'lost' : 'undecided');
        // In the end everyone follows the newest leader.
        if (survival === 'lost' && silent !== leader) expect(has(logs[leader]!, position)).toBe(false);
        seen[survival] += 1;
      }
    }),
    { numRuns: 2000 },
  );
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(500);
});

test.for([
  { logs: ['1 1'], all: false, survival: 'kept' },
  { logs: ['1 1', '1 2'], all: true, survival: 'undecided' },
  { logs: ['1'], all: false, survival: 'undecided' },
  { logs: ['1'], all: true, survival: 'lost' },
  { logs: ['1 2'], all: false, survival: 'lost' },
])('the second entry of epoch 1 is $survival in logs with the epochs $logs, all seen: $all', (row) => {
  const logs = row.logs.map((log) =>
    log.split(' ').map((number, i) => ({ epoch: { number: Number(number), disk: 1 }, index: i + 1 })),
  );
  expect(survivalOf({ epoch: { number: 1, disk: 1 }, index: 2 }, logs.map(historyOf), row.all)).toBe(
    row.survival,
  );
});
