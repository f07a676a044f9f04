import { fc } from '../../support/property.ts';
import type { WriteOp } from '../../../src/replication/requests/request.ts';
import type { VersionRow } from '../../../src/replication/store/versions.ts';

/** One thing done in a turn. Places are fractions: of the log as it is when the action runs. */
export type StoreAction =
  | { readonly kind: 'write'; readonly op: WriteOp; readonly client: string | null; readonly seq: number }
  | { readonly kind: 'config' | 'epoch' | 'promise' | 'vote' | 'clock' }
  | { readonly kind: 'batch'; readonly ops: readonly WriteOp[]; readonly seq: number }
  | { readonly kind: 'version' | 'hint'; readonly row: VersionRow }
  | { readonly kind: 'rewind' | 'trim'; readonly part: number }
  /** The other leader writes, and its log is received from a place both have; some of it is applied. */
  | { readonly kind: 'receive'; readonly op: WriteOp; readonly overlap: number; readonly apply: number };

export interface StoreTurn {
  readonly actions: readonly StoreAction[];
  readonly end: 'commit' | 'rollback' | 'crash' | 'recover';
}

const text = fc.oneof(
  fc.constantFrom(
    'a',
    'b',
    'c',
    'n',
    '',
    '1',
    '-9223372036854775808',
    'é',
    '\uffff',
    '\u{1f600}',
    'a\0b',
    '\ud800',
  ),
  fc.string({ maxLength: 4, unit: 'binary' }),
);
const nullable = fc.option(text);
const op: fc.Arbitrary<WriteOp> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('put'), key: text, value: text }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('del'), keys: fc.array(text, { maxLength: 4 }) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('incr'),
      key: fc.constantFrom('n', 'a', 'm'),
      by: fc.oneof(
        fc.constantFrom('1', '-1', '9223372036854775807', 'x'),
        fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String),
      ),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('cas'), key: text, expected: nullable, value: nullable }),
  },
);
const part = fc.double({ min: 0, max: 1, noNaN: true });
const action: fc.Arbitrary<StoreAction> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('write'),
      op,
      client: fc.option(fc.constantFrom('c', 'd', 'é#\ud800')),
      seq: fc.oneof(fc.nat(5), fc.nat(200)),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('batch'),
      ops: fc.array(op, { maxLength: 4 }),
      seq: fc.oneof(fc.nat(5), fc.nat(200)),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('config', 'epoch', 'promise', 'vote') }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('rewind', 'trim'), part }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('receive'), op, overlap: part, apply: part }) },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom('version', 'hint'),
      row: fc.record({ key: text, text, live: fc.boolean() }),
    }),
  },
);
const turnsOf = (one: fc.Arbitrary<StoreAction>): fc.Arbitrary<readonly StoreTurn[]> =>
  fc.array(
    fc.record({
      actions: fc.array(one, { minLength: 1, maxLength: 8 }),
      end: fc.oneof(
        { weight: 6, arbitrary: fc.constant('commit' as const) },
        { weight: 2, arbitrary: fc.constantFrom('rollback', 'crash', 'recover') },
      ),
    }),
    { minLength: 1, maxLength: 12 },
  );
export const turns = turnsOf(action);
/** Counters are those of a disk: a copy of it counts from 1. */
const count = fc.record({ kind: fc.constant('clock' as const) });
export const countingTurns = turnsOf(
  fc.oneof({ weight: 9, arbitrary: action }, { weight: 1, arbitrary: count }),
);
