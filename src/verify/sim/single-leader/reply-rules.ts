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

interface Asked {
  readonly request: Request;
  /** The highest epoch that the process knew when it stepped the request. */
  readonly learned: Epoch | null;
}

/** The requests of one process, and the highest epoch that a message or a client has told it. */
interface Process {
  /** Identifies the process together with `boot`, because each disk of a node counts its boots from 1. */
  readonly disk: DiskId;
  readonly boot: number;
  learned: Epoch | null;
  /** True if this process has ever run with a read level other than `local`. */
  holdsReads: boolean;
  readonly asked: Map<RequestId, Asked>;
  /** All requests that it has ever stepped. If one is stepped again, this is not another try of the client. */
  readonly met: Set<RequestId>;
}

/** How often a write with this value was stepped, and how often it was refused. */
interface Tries {
  stepped: number;
  refused: number;
  logged: boolean;
}

/** Checks each answer by the contents of the disks at the moment when it is given. */
export class ReplyRules {
  /** Called with the entry of each write that was answered with `ok`. */
  onAcknowledged: (entry: Entry) => void = () => {};
  readonly #ghost: Ghost;
  readonly #reads: ReadRules;
  readonly #processes = new Map<NodeId, Process>();
  readonly #tries = new Map<string, Tries>();

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
    this.#reads = new ReadRules(ghost);
    ghost.onEntry.push((entry, mirror) => this.#logged(entry, mirror));
  }

  /** Must be called before the ghost reads the changes of the turn. */
  stepped(turn: Turn): void {
    const process = this.#processOf(turn.node);
    for (const input of turn.inputs) this.#stepped(process, input);
  }

  /** Must be called after the ghost has read the changes of the turn. */
  replied(turn: JudgedTurn): void {
    const process = this.#processOf(turn.node);
    for (const input of turn.inputs) this.#learn(process, input, turn);
    for (const effect of turn.effects) if (effect.type === 'reply') this.#reply(turn, process, effect);
    // At a leader, a read may also wait for its read level.
    process.holdsReads ||= turn.configs.some(({ settings }) => settings.readLevel !== 'local');
    if (turn.after === null || (process.holdsReads && turn.after.role === 'leader')) return;
    const mirror = this.#ghost.of(turn.node.id);
    for (const { request } of process.asked.values()) sessionRules.waits(mirror, turn.after, request);
  }

  #processOf(node: SimNode): Process {
    const boot = node.boot ?? 0;
    const known = this.#processes.get(node.id);
    if (known?.disk === node.disk && known.boot === boot) return known;
    const process = {
      disk: node.disk,
      boot,
      learned: null,
      holdsReads: false,
      asked: new Map<RequestId, Asked>(),
      met: new Set<RequestId>(),
    };
    this.#processes.set(node.id, process);
    return process;
  }

  #stepped(process: Process, input: Input): void {
    if (input.type !== 'request' || process.met.has(input.id)) return;
    process.met.add(input.id);
    for (const value of tagsOf(input.request.op)) this.#triesOf(value).stepped += 1;
  }

  #learn(process: Process, input: Input, turn: JudgedTurn): void {
    // A node cannot keep an epoch that it could not write to its disk.
    if (!turn.failed && !turn.node.conditions.diskFull)
      process.learned = higher(process.learned, findFence(input, turn));
    if (input.type === 'request')
      process.asked.set(input.id, { request: input.request, learned: process.learned });
  }

  #reply(turn: JudgedTurn, process: Process, { id, outcome }: Extract<Effect, { type: 'reply' }>): void {
    const asked = process.asked.get(id);
    if (asked === undefined) return;
    process.asked.delete(id);
    const { request } = asked;
    const { op } = request;
    const mirror = this.#ghost.of(turn.node.id);
    if (outcome.type === 'refused') {
      this.#refused(turn, op);
      sessionRules.refused(mirror, request, outcome);
    }
    if (outcome.type !== 'ok') return;
    sessionRules.served(mirror, request, outcome);
    if (isWrite(op)) this.#acknowledged(turn, mirror, asked, outcome);
    else if (op.kind === 'copies') this.#copies(turn, mirror, outcome);
    else this.#reads.check(turn, mirror, op, outcome);
  }

  /** A refused write is in no log, now or later. */
  #refused({ node }: JudgedTurn, op: Op): void {
    for (const value of tagsOf(op)) {
      const tries = this.#triesOf(value);
      tries.refused += 1;
      must(tries.refused < tries.stepped || !tries.logged, 'a refused write did not happen', {
        node: node.id,
        value,
      });
    }
  }

  #logged(entry: Entry, mirror: Mirror): void {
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

  #acknowledged(turn: JudgedTurn, mirror: Mirror, { request, learned }: Asked, outcome: Ok): void {
    const facts = { node: mirror.node, at: formatPosition(outcome.at) };
    const { led } = turn;
    must(led.length > 0, 'only a leader acknowledges writes', facts);
    const fenced = learned !== null && led.every((epoch) => compareEpochs(learned, epoch) > 0);
    must(!fenced, 'no ok to a write received after a higher epoch was known', {
      ...facts,
      learned: learned === null ? null : formatEpoch(learned),
    });
    const entry = mirror.at(outcome.at);
    must(entry !== null, "an acknowledged write is on its leader's disk", facts);
    must(
      saysIt(mirror.changesOf(entry), request.op as WriteOp, outcome),
      'an acknowledged write is the entry it is said to be',
      facts,
    );
    const { client, seq } = request;
    const write = entry.writes?.find((one) => one.client === client && one.seq === seq);
    if (write !== undefined) {
      must(
        JSON.stringify(write.result) === JSON.stringify(outcome.result),
        'a repeated write answers what the first one did',
        facts,
      );
    }
    this.#copiesTrue(turn, mirror, entry, outcome.copies);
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

  #copiesTrue({ before, after }: JudgedTurn, mirror: Mirror, entry: Entry, copies: number): void {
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

  #copies(turn: JudgedTurn, mirror: Mirror, outcome: Ok): void {
    const entry = mirror.at(outcome.at);
    if (entry !== null) this.#copiesTrue(turn, mirror, entry, outcome.copies);
    else
      must(outcome.copies === 0, 'no copies are claimed of what is not in the log', {
        node: mirror.node,
      });
  }
}

/** The epoch in an input, if the settings make a leader of a lower epoch stop at it. */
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

/**
 * Whether an entry's changes are those that the write asked for, with the result of the answer. The answer to a write that
 * changed nothing can name any entry.
 */
function saysIt(changes: readonly KeyChange[], op: WriteOp, { result }: Ok): boolean {
  const left = (key: string, value: string | null): boolean =>
    changes.some((change) => change.key === key && change.new === value);
  if (op.kind === 'put') return left(op.key, op.value);
  if (op.kind === 'incr') return result.kind !== 'integer' || left(op.key, result.value);
  if (op.kind === 'cas')
    return result.kind !== 'cas' || !result.swapped || op.value === op.expected || left(op.key, op.value);
  if (result.kind !== 'count' || result.count === 0) return true;
  return [...new Set(namedKeys(op))].filter((key) => left(key, null)).length === result.count;
}

/** Checks requests that name positions which their client has seen, by the disk of the node that answers. */
const sessionRules = {
  served(mirror: Mirror, { after }: Request, { at }: Extract<Outcome, { type: 'ok' }>): void {
    if (after === undefined) return;
    const shown = after.every((one) => mirror.at(one) !== null && one.index <= at.index);
    must(shown, 'who has seen a position is served only by a log that contains it', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
      at: formatPosition(at),
    });
  },

  refused(mirror: Mirror, { after }: Request, { code }: Extract<Outcome, { type: 'refused' }>): void {
    if (after === undefined || code !== 'write-lost') return;
    const another = after.some(
      (one) => mirror.at(one) === null && compareEpochs(mirror.last.epoch, one.epoch) >= 0,
    );
    must(another, 'what a client has seen is called lost only by a log of its epoch or a later one', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
      last: formatPosition(mirror.last),
    });
  },

  /** Checks a request that is still unanswered after a turn. The status is that of the node after this turn. */
  waits(
    mirror: Mirror,
    { stopped, rewinding, holding, role, settings }: SingleLeaderStatus,
    { op, after }: Request,
  ): void {
    if (after === undefined || isWrite(op) || stopped !== null || rewinding || holding) return;
    // The read may wait behind a write that waits for a copy.
    if (role === 'leader' && settings['snapshot'] === 'locking') return;
    const shown = after.every((one) => mirror.at(one) !== null && one.index <= mirror.appliedIndex);
    must(!shown, 'a read waits no longer than until the log contains what it is to be after', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
    });
  },
};
