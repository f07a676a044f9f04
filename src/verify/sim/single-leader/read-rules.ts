/**
 * Checks the result of each read against the log on the disk of the node that serves it. A reply names its log
 * position, so a `get x` at 1@n1/7 must return the value that x has after the first seven entries, however stale that
 * is.
 */
import {
  compareEpochs,
  formatEpoch,
  formatPosition,
  type Position,
} from '../../../replication/log/position.ts';
import type { Op, Outcome } from '../../../replication/requests/request.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import type { Ghost } from './ghost.ts';
import type { Mirror } from './mirror.ts';
import type { Turn } from '../turn.ts';
import { must } from '../must.ts';

type Ok = Extract<Outcome, { type: 'ok' }>;

export class ReadRules {
  /** The true contents of all disks, past and present. A `Mirror` is the copy of one disk. */
  readonly #ghost: Ghost;

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
  }

  check(turn: Turn<SingleLeaderStatus>, mirror: Mirror, op: Op, { at, result }: Ok): void {
    const facts = { node: mirror.node, op: JSON.stringify(op), at: formatPosition(at) };
    must(at.index > 0, 'a node without data serves no reads', facts);
    must(mirror.at(at) !== null, 'a read is made at a position of the log', facts);
    this.#checkNotDiverged(turn, mirror, at);
    const expected = expectedRead(mirror, op, at);
    if (expected === null) return;
    must(
      JSON.stringify(result) === JSON.stringify(expected),
      'a read shows what the log makes at its position',
      {
        ...facts,
        result: JSON.stringify(result),
        expected: JSON.stringify(expected),
      },
    );
  }

  /** A follower must not show entries of an older epoch that its leader lacks. It has to undo them first. */
  #checkNotDiverged({ before, after }: Turn<SingleLeaderStatus>, mirror: Mirror, at: Position): void {
    if (before?.role !== 'follower' || after?.role !== 'follower') return;
    // If the epoch changed within the turn, the read may have been served under the lower one.
    const epoch = compareEpochs(before.epoch, after.epoch) < 0 ? before.epoch : after.epoch;
    const leaderLog = compareEpochs(at.epoch, epoch) < 0 ? this.#ghost.startingLog(epoch) : null;
    const leaderHasEntry = leaderLog === null || leaderLog[at.index - 1]?.chain === mirror.at(at)?.chain;
    must(leaderHasEntry, 'a node that has to rewind serves no reads', {
      node: mirror.node,
      at: formatPosition(at),
      follows: formatEpoch(epoch),
    });
  }
}

function expectedRead(mirror: Mirror, op: Op, at: Position): Ok['result'] | null {
  switch (op.kind) {
    case 'get':
      return { kind: 'value', value: mirror.valueAt(op.key, at) };
    case 'mget':
      return { kind: 'values', values: op.keys.map((key) => mirror.valueAt(key, at)) };
    case 'exists':
      return { kind: 'count', count: op.keys.filter((key) => mirror.valueAt(key, at) !== null).length };
    default:
      return null;
  }
}
