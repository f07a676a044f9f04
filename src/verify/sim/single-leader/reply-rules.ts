/**
 * Checks each reply of a single-leader node against the disks, at the moment when the node gives it.
 * - An `ok` to a write needs a leader that is not fenced, the right entry on its disk, and enough copies on followers.
 * - A refused write is in no log, then or later. Each written value is unique, so it identifies its write.
 * - A request of a session names the positions that its client has seen, and needs a log that contains them.
 *
 * Example: with `sync=1`, an `ok` for `put x 1` at 1@n1/5 breaks a rule if no follower has had the entry 1@n1/5.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import { compareEpochs, formatEpoch, formatPosition, type Epoch } from '../../../replication/log/position.ts';
import type { Effect, Input } from '../../../replication/protocol.ts';
import {
  isWrite,
  namedKeys,
  type Op,
  type Outcome,
  type Request,
  type RequestId,
  type WriteOp,
} from '../../../replication/requests/request.ts';
import type { KeyChange } from '../../../replication/store/rows.ts';
import { formatSync } from '../../../replication/single-leader/settings.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import type { Turn } from '../turn.ts';
import { tagIn } from '../values.ts';
import { isCovered } from './covered.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';
import type { Mirror } from './mirror.ts';
import { ReadRules } from './read-rules.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';

type Ok = Extract<Outcome, { type: 'ok' }>;

interface OpenRequest {
  readonly request: Request;
  /** The highest epoch that the process had heard of when it took the request. */
  readonly learned: Epoch | null;
}

/** The requests of one process, and the highest epoch that a message or a client has told it. */
interface Process {
  /** `boot` alone cannot identify the process, because each disk of a node counts its boots from 1. */
  readonly disk: DiskId;
  readonly boot: number;
  learned: Epoch | null;
  /** True if this process has ever run with a read level other than `local`. */
  mayDelayReads: boolean;
  readonly open: Map<RequestId, OpenRequest>;
  /** All requests that it has ever taken. A request that it takes again is not another try of the client. */
  readonly countedIds: Set<RequestId>;
}

/** The attempts of one write, which its client may have retried. */
interface Tries {
  /** How many of them a node has taken as input. */
  stepped: number;
  refused: number;
  /** Some log has had the write. */
  logged: boolean;
}

export class ReplyRules {
  /** Called with the entry of each write that got the reply `ok`. */
  onAcknowledged: (entry: Entry) => void = () => {};
  /** The true contents of all disks, past and present. A `Mirror` is the copy of one disk. */
  readonly #ghost: Ghost;
  readonly #reads: ReadRules;
  readonly #processes = new Map<NodeId, Process>();
  readonly #tries = new Map<string, Tries>();

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
    this.#reads = new ReadRules(ghost);
    ghost.onEntry.push((entry, mirror) => this.#checkNotRefused(entry, mirror));
  }

  /** Counts the turn's requests as tries. Call it before `Ghost.sync`, which checks each new entry against them. */
  stepped(turn: Turn): void {
    const process = this.#processOf(turn.node);
    for (const input of turn.inputs) this.#countTry(process, input);
  }

  /** Checks the turn's replies, and the requests that still wait. Call it after `Ghost.sync` has read the disk. */
  replied(turn: JudgedTurn): void {
    const process = this.#processOf(turn.node);
    for (const input of turn.inputs) this.#noteInput(process, input, turn);
    for (const effect of turn.effects) if (effect.type === 'reply') this.#checkReply(turn, process, effect);

    // An open read of a session must have a reason to wait. At a leader, the read level may be that reason.
    process.mayDelayReads ||= turn.configs.some(({ settings }) => settings.readLevel !== 'local');
    if (turn.after === null || (process.mayDelayReads && turn.after.role === 'leader')) return;
    const mirror = this.#ghost.of(turn.node.id);
    for (const { request } of process.open.values()) checkSessionWait(mirror, turn.after, request);
  }

  #processOf(node: SimNode): Process {
    const boot = node.boot ?? 0;
    const known = this.#processes.get(node.id);
    if (known?.disk === node.disk && known.boot === boot) return known;
    const process = {
      disk: node.disk,
      boot,
      learned: null,
      mayDelayReads: false,
      open: new Map<RequestId, OpenRequest>(),
      countedIds: new Set<RequestId>(),
    };
    this.#processes.set(node.id, process);
    return process;
  }

  #countTry(process: Process, input: Input): void {
    if (input.type !== 'request' || process.countedIds.has(input.id)) return;
    process.countedIds.add(input.id);
    for (const value of tagsOf(input.request.op)) this.#triesOf(value).stepped += 1;
  }

  #noteInput(process: Process, input: Input, turn: JudgedTurn): void {
    // A node cannot keep an epoch that it could not write to its disk.
    if (!turn.failed && !turn.node.conditions.diskFull)
      process.learned = higher(process.learned, findFence(input, turn));
    if (input.type === 'request')
      process.open.set(input.id, { request: input.request, learned: process.learned });
  }

  #checkReply(turn: JudgedTurn, process: Process, { id, outcome }: Extract<Effect, { type: 'reply' }>): void {
    const open = process.open.get(id);
    if (open === undefined) return;
    process.open.delete(id);
    const { request } = open;
    const { op } = request;
    const mirror = this.#ghost.of(turn.node.id);
    if (outcome.type === 'refused') {
      this.#checkRefusal(turn, op);
      checkSessionRefusal(mirror, request, outcome);
    }
    if (outcome.type !== 'ok') return;
    checkSessionReply(mirror, request, outcome);
    if (isWrite(op)) this.#checkAcknowledgement(turn, mirror, open, outcome);
    else if (op.kind === 'copies') this.#checkCopiesQuery(turn, mirror, outcome);
    else this.#reads.check(turn, mirror, op, outcome);
  }

  /** A write may be in a log only if at least one of its tries was not refused. */
  #checkRefusal({ node }: JudgedTurn, op: Op): void {
    for (const value of tagsOf(op)) {
      const tries = this.#triesOf(value);
      tries.refused += 1;
      must(tries.refused < tries.stepped || !tries.logged, 'a refused write did not happen', {
        node: node.id,
        value,
      });
    }
  }

  #checkNotRefused(entry: Entry, mirror: Mirror): void {
    for (const change of mirror.changesOf(entry)) {
      const tries = change.new === null ? undefined : this.#tries.get(tagIn(change.new));
      if (tries === undefined) continue;
      tries.logged = true;
      must(tries.refused < tries.stepped, 'a refused write does not happen later', {
        at: formatPosition(entry.at),
        value: change.new,
      });
    }
  }

  #triesOf(value: string): Tries {
    let tries = this.#tries.get(value);
    if (tries === undefined) {
      tries = { stepped: 0, refused: 0, logged: false };
      this.#tries.set(value, tries);
    }
    return tries;
  }

  #checkAcknowledgement(
    turn: JudgedTurn,
    mirror: Mirror,
    { request, learned }: OpenRequest,
    outcome: Ok,
  ): void {
    const facts = { node: mirror.node, at: formatPosition(outcome.at) };
    const { led } = turn;
    must(led.length > 0, 'only a leader acknowledges writes', facts);
    const isFenced = learned !== null && led.every((epoch) => compareEpochs(learned, epoch) > 0);
    must(!isFenced, 'no ok to a write received after a higher epoch was known', {
      ...facts,
      learned: learned === null ? null : formatEpoch(learned),
    });
    const entry = mirror.at(outcome.at);
    must(entry !== null, "an acknowledged write is on its leader's disk", facts);
    must(
      matchesWrite(mirror.changesOf(entry), request.op as WriteOp, outcome),
      'an acknowledged write is the entry it is said to be',
      facts,
    );

    const { client, seq } = request;
    const write = entry.writes?.find((logged) => logged.client === client && logged.seq === seq);
    if (write !== undefined) {
      must(
        JSON.stringify(write.result) === JSON.stringify(outcome.result),
        'a repeated write answers what the first one did',
        facts,
      );
    }

    this.#checkCopies(turn, mirror, entry, outcome.copies);
    must(
      isCovered(this.#ghost, turn, entry, outcome.copies),
      'ok is sent only when the acknowledgement rule holds',
      () => ({
        ...facts,
        rules: turn.configs
          .map(({ settings }) => `${formatSync(settings.sync)} ${settings.ack}`)
          .join(' or '),
        holders: this.#ghost.holders(entry, mirror.node, false).join(','),
      }),
    );
    this.onAcknowledged(entry);
  }

  #checkCopies({ before, after }: JudgedTurn, mirror: Mirror, entry: Entry, copies: number): void {
    const applied = [before, after].every(
      (status) => status === null || status.settings['ack'] === 'applied',
    );
    const holders = this.#ghost.holders(entry, mirror.node, applied);
    must(copies <= 1 + holders.length, 'copies are no more than disks hold', {
      node: mirror.node,
      at: formatPosition(entry.at),
      copies,
      holders: holders.join(','),
    });
  }

  /** The operation `copies` asks how many nodes have the entry at a position. */
  #checkCopiesQuery(turn: JudgedTurn, mirror: Mirror, outcome: Ok): void {
    const entry = mirror.at(outcome.at);
    if (entry !== null) this.#checkCopies(turn, mirror, entry, outcome.copies);
    else
      must(outcome.copies === 0, 'no copies are claimed of what is not in the log', {
        node: mirror.node,
      });
  }
}

/**
 * The epoch that an input carries, if it obliges a leader of a lower epoch to stop acknowledging writes. With
 * `fencing=on` any request or message does so, and with `catch=older` only a heartbeat.
 */
function findFence(input: Input, { configs }: JudgedTurn): Epoch | null {
  const fences = configs.every(({ settings }) => settings.fencing === 'on');
  if (input.type === 'request') return fences ? (input.request.epochSeen ?? null) : null;
  if (input.type !== 'message' || !('epoch' in input.message)) return null;
  const catches =
    input.message.class === 'heartbeat' && configs.every(({ settings }) => settings.catch === 'older');
  return fences || catches ? (input.message.epoch as Epoch) : null;
}

function higher(a: Epoch | null, b: Epoch | null): Epoch | null {
  if (a === null || b === null) return a ?? b;
  return compareEpochs(a, b) >= 0 ? a : b;
}

/** The values that identify a write. Those of puts and swaps are unique in a run. */
function tagsOf(op: Op): readonly string[] {
  return isWrite(op) ? writeTags(op) : [];
}

function writeTags(op: WriteOp): readonly string[] {
  if (op.kind === 'put') return [tagIn(op.value)];
  return op.kind === 'cas' && op.value !== null ? [tagIn(op.value)] : [];
}

/** Whether an entry has the changes that the write and its result say. A write that changed nothing may name any entry. */
function matchesWrite(changes: readonly KeyChange[], op: WriteOp, { result }: Ok): boolean {
  const isSetTo = (key: string, value: string | null): boolean =>
    changes.some((change) => change.key === key && change.new === value);
  if (op.kind === 'put') return isSetTo(op.key, op.value);
  if (op.kind === 'incr') return result.kind !== 'integer' || isSetTo(op.key, result.value);
  if (op.kind === 'cas')
    return result.kind !== 'cas' || !result.swapped || op.value === op.expected || isSetTo(op.key, op.value);
  if (result.kind !== 'count' || result.count === 0) return true;
  return [...new Set(namedKeys(op))].filter((key) => isSetTo(key, null)).length === result.count;
}

/** `after` has the positions that the client has seen. */
function checkSessionReply(mirror: Mirror, { after }: Request, { at }: Ok): void {
  if (after === undefined) return;
  const containsAll = after.every((seen) => mirror.at(seen) !== null && seen.index <= at.index);
  must(containsAll, 'who has seen a position is served only by a log that contains it', {
    node: mirror.node,
    after: after.map(formatPosition).join(', '),
    at: formatPosition(at),
  });
}

/** `write-lost` says that a position which the client has seen is gone. A log that only lags must not say so. */
function checkSessionRefusal(
  mirror: Mirror,
  { after }: Request,
  { code }: Extract<Outcome, { type: 'refused' }>,
): void {
  if (after === undefined || code !== 'write-lost') return;
  const isReplaced = after.some(
    (seen) => mirror.at(seen) === null && compareEpochs(mirror.last.epoch, seen.epoch) >= 0,
  );
  must(isReplaced, 'what a client has seen is called lost only by a log of its epoch or a later one', {
    node: mirror.node,
    after: after.map(formatPosition).join(', '),
    last: formatPosition(mirror.last),
  });
}

/**
 * A session's read must not wait any longer once the node has applied all that its client has seen. The request is
 * still open after a turn, and the status is that of the node after this turn.
 */
function checkSessionWait(
  mirror: Mirror,
  { stopped, rewinding, holding, role, settings }: SingleLeaderStatus,
  { op, after }: Request,
): void {
  if (after === undefined || isWrite(op) || stopped !== null || rewinding || holding) return;
  // With `snapshot=locking`, writes wait while the leader copies its data, and the read may be queued behind one.
  if (role === 'leader' && settings['snapshot'] === 'locking') return;
  const containsAll = after.every((seen) => mirror.at(seen) !== null && seen.index <= mirror.appliedIndex);
  must(!containsAll, 'a read waits no longer than until the log contains what it is to be after', {
    node: mirror.node,
    after: after.map(formatPosition).join(', '),
  });
}
