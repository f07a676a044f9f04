import { describe, expect, test } from 'vitest';
import { errorTable, type ErrorCode } from '../../../../src/cluster/control/errors/error-table.ts';
import {
  describeError,
  describeErrorCode,
  errorFromWire,
  errorOfOutcome,
  exitCodeOf,
  ReplabError,
  toReplabError,
} from '../../../../src/cluster/control/errors/errors.ts';
import { exitCodes } from '../../../../src/cluster/control/errors/exit-codes.ts';
import { InvariantError } from '../../../../src/lib/assert.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { advise } from '../../../../src/lib/advice.ts';
import { describeLimit } from '../../../../src/cluster/control/errors/facts.ts';

const rows = Object.entries(errorTable);

function definiteOf(exit: number): Set<boolean> {
  return new Set(rows.filter(([, row]) => row.exit === exit).map(([, row]) => row.definite));
}

describe('the error table', () => {
  test.for([
    ['10s', '60s'],
    ['1m', '2m'],
    ['1m 38s', '196s'],
  ] as const)('after a timeout of %s, the advice is %s', ([within, longer]) => {
    expect(describeError(errorFromWire('timeout', { within })).fix).toContain(`--timeout ${longer}`);
  });

  test.for(rows)(
    '%s says what, why and how to fix it, and exits as the table of exit codes has it',
    ([code, row]) => {
      const shown = describeError(
        new ReplabError(code as ErrorCode, { cluster: 'c1', node: 'n1', nodes: 'n1, n2' }),
      );
      for (const text of [shown.what, shown.why, shown.fix]) expect(text).not.toBe('');
      expect(Object.values(exitCodes)).toContain(row.exit);
      expect(row.exit).not.toBe(exitCodes.ok);
    },
  );

  test.for(rows)(
    '%s, as `errors` shows it, has no sentence or command that is only a placeholder',
    ([code]) => {
      const { what, why, fix } = describeErrorCode(code as ErrorCode);
      for (const text of [what, why, fix]) expect(text).not.toMatch(/(?:^|[.!?] |`)[A-Z-]+(?:[.!?`]|$)/);
    },
  );

  test('exit 8 is definite, exit 9 is not', () => {
    expect(definiteOf(exitCodes.refused)).toEqual(new Set([true]));
    expect(definiteOf(exitCodes.unknown)).toEqual(new Set([false]));
  });

  test('after an unknown outcome the key to read is named, as a shell takes it', () => {
    const fix = (key: string | null): string =>
      describeError(new ReplabError('no-answer', { cluster: 'c1', within: '1s', key })).fix;
    expect(fix('x')).toBe('Read the key before you repeat the write: `replab get -c c1 x`.');
    expect(fix("it's")).toContain("`replab get -c c1 'it'\\''s'`");
    expect(fix('-dash')).toContain('`replab get -c c1 -- -dash`');
    expect(fix(null)).toBe('Check before you repeat it: `replab status -c c1`.');
  });

  test('facts fill the texts', () => {
    const error = new ReplabError('behind', {
      cluster: 'c1',
      node: 'n3',
      ahead: 'n2',
      position: '1@n1/4',
      aheadPosition: '1@n1/9',
    });
    expect(describeError(error)).toEqual({
      code: 'behind',
      definite: true,
      what: 'Node n3 is behind n2.',
      why: 'The log of n3 ends at 1@n1/4, the log of n2 at 1@n1/9: the entries in between would be lost.',
      fix: 'Promote n2: `replab promote -c c1 n2`. Or let n3 catch up first: `replab promote -c c1 n2`, then `replab wait -c c1 caught-up n3`, then `replab promote -c c1 n3`. Or lose those entries: `replab promote -c c1 n3 --force`.',
    });
    expect(exitCodeOf(error)).toBe(8);
  });
});

describe('errors from elsewhere', () => {
  test.for([
    [new ReplabError('timeout', describeLimit(90_500)), { within: '1m 31s' }],
    [new ReplabError('bad-fault', { text: 'link n1 x', fault: ['link', 'n1', 'x'] }), { text: 'link n1 x' }],
    [
      new ReplabError('stopped', { remedy: advise('kill', 'c1', ['n2'], { wipe: true }) }),
      { remedy: 'replab kill -c c1 n2 --wipe' },
    ],
  ] as const)('%s publishes only scalar facts, which give the same texts', ([error, facts]) => {
    expect(error.facts).toEqual(facts);
    expect(describeError(errorFromWire(error.code, facts))).toEqual(describeError(error));
  });

  test('a turn that failed is refused before the commit, unknown from the commit on', () => {
    const before = errorOfOutcome({ type: 'refused', code: 'turn-failed', detail: 'disk full' });
    const during = errorOfOutcome({ type: 'unknown', code: 'turn-failed' });
    expect([before && exitCodeOf(before), during && exitCodeOf(during)]).toEqual([8, 9]);
    expect(before && describeError(before).why).toBe('Disk full.');
  });

  test('a stopping node refuses with that cause', () => {
    const error = errorOfOutcome({ type: 'refused', code: 'node-stopping' }, { node: 'n1' })!;
    expect([exitCodeOf(error), describeError(error).why]).toEqual([8, 'It is stopping.']);
  });

  test('a write that was not replicated says where it is', () => {
    const at = { epoch: { number: 1, disk: diskOf('n1') }, index: 12 };
    const unknown = { type: 'unknown', code: 'not-replicated', at, copies: 1 } as const;
    const error = errorOfOutcome(unknown);
    expect(error && describeError(error).why).toContain('The leader has it at 1@n1/12, on 1 replica:');
    const forwarded = errorOfOutcome({ type: 'unknown', code: 'not-replicated' });
    expect(forwarded && describeError(forwarded).why).not.toContain('The leader has it');
    const named = errorOfOutcome({ ...unknown, holders: ['n1', 'n3'] });
    expect(named && describeError(named).why).toBe('Only these nodes are known to have it: n1, n3.');
    expect(named && describeError(named).fix).not.toContain('leader');
  });

  test('ok is no error', () => {
    const at = { epoch: { number: 1, disk: diskOf('n1') }, index: 1 };
    expect(errorOfOutcome({ type: 'ok', at, copies: 1, result: { kind: 'written' } })).toBeNull();
  });

  test('anything thrown that is not in the table is internal, exit 70', () => {
    for (const thrown of [
      new TypeError('x is not a function'),
      new InvariantError('never'),
      'text',
      undefined,
    ]) {
      expect(exitCodeOf(toReplabError(thrown))).toBe(70);
    }
  });

  test('a code of another version is internal and keeps its name', () => {
    for (const code of ['code-of-tomorrow', 'toString', '__proto__']) {
      const error = errorFromWire(code, {});
      expect(error.code).toBe('internal');
      expect(error.message).toContain(code);
    }
  });
});

test('the advice keeps the data of a cluster that ran during an upgrade', () => {
  const { fix } = describeError(errorFromWire('state-older', { cluster: 'c1', starting: false }));
  expect(fix).toContain('`replab down --keep -c c1`, then `replab up -c c1`');
});
