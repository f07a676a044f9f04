/**
 * Coordinates a quorum read, and read repair. The node fetches a key from all replicas that it does not suspect to be down,
 * and returns the join (the merged versions) of the first r responses. With r = 2, if n1 has "Oslo" and n2 its successor
 * "Lima", the client gets "Lima". Then n1 is sent "Lima", as is any replica whose response comes later and is stale.
 *
 * With `read-repair=sync`, the reply waits until enough replicas have stored what it shows. With `sloppy-reads=on`, fallback
 * nodes respond from their hints, in place of suspected replicas. Some writes also begin with a read.
 */
import { nodeList, type NodeId } from '../node-id.ts';
import { isWrite, type Outcome, type Result, type Version } from '../requests/request.ts';
import { describeQuorum, isMet, unmetIn, type Quorum } from '../requests/levels.ts';
import type { MessageOf, OperationId } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { partitionOf } from './ring.ts';
import {
  containsVersions,
  noVersions,
  type KeyVersions,
  knownClock,
  newestPosition,
  oneValueOf,
  valuesOf,
} from './siblings.ts';
import { FallbackNodes } from './fallback-nodes.ts';
import type { Task } from './task.ts';
import { Waiting } from './waiting.ts';
import { joinClocks, positionOfDot } from '../causality/version-vector.ts';
import type { LeaderlessCore } from './core.ts';

/** The versions at each replica that has responded. */
type Responses = ReadonlyMap<NodeId, KeyVersions>;

interface Read {
  readonly id: OperationId;
  readonly task: Task;
  readonly untilMs: number;
  /** The replicas that were not suspected when the read began. */
  readonly contacted: readonly NodeId[];
  readonly fallbacks: FallbackNodes;
  /** Once a repair has been sent to a replica, its entry has the repaired versions. */
  readonly responses: Map<NodeId, KeyVersions>;
  /** The join of all responses so far. */
  joined: KeyVersions;
  /** The versions for the client: `joined` at the moment when a quorum had responded. Null until then. */
  shown: KeyVersions | null;
  /** Nodes that are known to have all versions of `shown` on their disks. */
  readonly holders: Set<NodeId>;
  hasReplied: boolean;
}

/** A write that had to read its context first, and the result of this read. */
export interface FirstRead {
  readonly task: Task;
  readonly seen: KeyVersions;
  readonly sources: Pick<Extract<Outcome, { type: 'ok' }>, 'copies' | 'holders' | 'standIns'>;
}

export class Reads {
  readonly #parts: LeaderlessParts;
  readonly #write: (read: FirstRead) => void;
  readonly #waiting: Waiting<Read>;

  /** `write` goes on with a write that had to read first. */
  constructor(parts: LeaderlessParts, write: (read: FirstRead) => void) {
    this.#parts = parts;
    this.#write = write;
    this.#waiting = new Waiting(parts.core);
  }

  begin(task: Task): void {
    const { core, detector } = this.#parts;
    const read: Read = {
      id: core.newOperation().id,
      task,
      untilMs: task.untilMs,
      contacted: task.replicas.filter((node) => !detector.isSuspected(node)),
      fallbacks: new FallbackNodes(this.#parts, task),
      responses: new Map(),
      joined: noVersions,
      shown: null,
      holders: new Set(),
      hasReplied: false,
    };
    this.#waiting.add(read.id, read);
    this.#fetch(read);
  }

  onFetched(from: NodeId, { id, versions }: MessageOf<'fetched'>): void {
    const read = this.#waiting.get(id);
    if (read === undefined || read.responses.has(from)) return;
    this.#addResponse(read, from, versions);
    this.#advance(read);
  }

  /** A repaired replica has confirmed that the versions are on its disk. */
  onStored(from: NodeId, { id }: MessageOf<'stored'>): void {
    const read = this.#waiting.get(id);
    if (read === undefined) return;
    read.holders.add(from);
    this.#advance(read);
  }

  /** Some reads may now wait for a suspected node. */
  onSuspicion(): void {
    for (const read of this.#waiting.all()) {
      if (read.hasReplied) this.#advance(read);
      else this.#fetch(read);
    }
  }

  /** Ends all reads, and returns the tasks whose clients still wait. */
  takeOpen(): readonly Task[] {
    const reads = this.#waiting.all();
    for (const { id } of reads) this.#waiting.delete(id);
    return reads.flatMap(({ task, hasReplied }) => (hasReplied ? [] : [task]));
  }

  /** Repeats messages that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const read of this.#waiting.takeSilent()) {
      if (read.hasReplied) continue;
      for (const node of read.responses.keys()) {
        if (read.shown !== null && !read.holders.has(node)) this.#store(read, node);
      }
      this.#fetch(read);
    }
  }

  onDeadline(): void {
    for (const read of this.#waiting.takeDue()) {
      const { task, responses, holders } = read;
      if (read.hasReplied) continue;
      if (task.op.kind === 'versions') this.#reply(read, read.joined);
      else if (read.shown === null)
        this.#refuse(read, unansweredIn(read), `only ${nodeList([...responses.keys()])} answered`);
      else {
        const unmet = unmetIn(task.writeQuorum, (replica) => holders.has(replica));
        this.#refuse(read, unmet, `only ${nodeList([...holders])} confirmed to have the newest versions`);
      }
    }
  }

  /** Asks the nodes that have yet to respond. */
  #fetch(read: Read): void {
    const { core, keys, hints } = this.#parts;
    const { id, contacted, responses, fallbacks } = read;
    const { key } = read.task;
    fallbacks.choose((replica) => responses.has(replica));
    if (this.#refuseIfHopeless(read)) return;

    for (const node of contacted) {
      if (responses.has(node)) continue;
      if (node === core.self) this.#addResponse(read, node, keys.get(key));
      else core.send(node, { class: 'fetch', id, key });
    }
    for (const { node } of fallbacks.awaited) {
      if (node === core.self) this.#addResponse(read, node, hints.get(key));
      else core.send(node, { class: 'fetch', id, key, hints: true });
    }
    this.#advance(read);
  }

  #addResponse(read: Read, from: NodeId, versions: KeyVersions): void {
    const { key, settings } = read.task;
    const rule = settings.versions;
    read.joined = this.#parts.core.discards.join(partitionOf(key), read.joined, versions, settings);
    if (read.fallbacks.has(from)) return read.fallbacks.noteResponse(from);
    read.responses.set(from, versions);
    if (read.shown !== null && containsVersions(versions, read.shown, rule)) read.holders.add(from);
  }

  /** Replies, repairs and ends a read, as far as its responses allow. */
  #advance(read: Read): void {
    const { task, responses, contacted } = read;
    const isComplete = contacted.every(
      (node) => responses.has(node) || this.#parts.detector.isSuspected(node),
    );
    if (task.op.kind === 'versions') {
      // This operation lists the versions of each replica, so it waits for all and repairs none.
      if (isComplete) this.#reply(read, read.joined);
    } else if (!this.#hasEnough(read)) {
      return;
    } else if (isWrite(task.op)) {
      this.#waiting.delete(read.id);
      this.#write({ task, seen: read.joined, sources: sourcesOf(read) });
    } else {
      this.#replyAndRepair(read);
    }
    if (isComplete && read.hasReplied) this.#waiting.delete(read.id);
  }

  #replyAndRepair(read: Read): void {
    const { task } = read;
    read.shown ??= this.#chooseShown(read);
    const stale = task.settings.readRepair === 'off' ? [] : this.#startRepair(read);

    // With `read-repair=sync`, the reply waits until `writeQuorum` has stored what it shows. Otherwise that quorum is
    // empty, and so met at once.
    const isStored =
      read.shown.clock.length === 0 ||
      isMet(task.writeQuorum, (replica) => read.holders.has(replica) || read.fallbacks.covers(replica));
    if (!read.hasReplied && isStored) this.#reply(read, read.shown);

    // The repairs are sent last, so that a reply that does not wait for them leaves first.
    for (const node of stale) this.#store(read, node);
  }

  /**
   * Whether a read quorum has responded. A fallback node has only recent writes, so it counts only if no replica in the
   * same group of the quorum (all replicas, or those of one region) is still expected to respond.
   */
  #hasEnough(read: Read): boolean {
    const { responses, fallbacks } = read;
    if (read.shown !== null) return true;
    const isAwaited = (replica: NodeId): boolean =>
      !responses.has(replica) && this.#mayRespond(read, replica);
    const unmet = unansweredIn(read);
    if (unmet.some(({ among }) => among.some(isAwaited))) return false;
    return isMet(unmet, (replica) => responses.has(replica) || fallbacks.covers(replica));
  }

  #mayRespond({ contacted, responses }: Read, replica: NodeId): boolean {
    return (
      responses.has(replica) || (contacted.includes(replica) && !this.#parts.detector.isSuspected(replica))
    );
  }

  /** Returns the versions for the client, and notes the replicas that already have them. */
  #chooseShown(read: Read): KeyVersions {
    for (const [node, versions] of read.responses) {
      if (containsVersions(versions, read.joined, read.task.settings.versions)) read.holders.add(node);
    }
    return read.joined;
  }

  /** Repairs this node's copy if it is stale. Returns the other stale replicas, to which the caller must send the repair. */
  #startRepair(read: Read): readonly NodeId[] {
    const { task, responses, joined } = read;
    const stale: NodeId[] = [];
    for (const [node, versions] of responses) {
      if (containsVersions(versions, joined, task.settings.versions)) continue;
      responses.set(node, joined);
      if (node === this.#parts.core.self) this.#store(read, node);
      else stale.push(node);
    }
    return stale;
  }

  #store({ id, task, joined, holders }: Read, node: NodeId): void {
    const { core, keys } = this.#parts;
    if (node !== core.self)
      core.send(node, { class: 'store', id, for: 'read-repair', key: task.key, versions: joined });
    else if (keys.join(task.key, joined, true) !== 'refused') holders.add(node);
  }

  /** Refuses a read if too few replicas are left that can answer. */
  #refuseIfHopeless(read: Read): boolean {
    const { task, fallbacks } = read;
    if (task.op.kind === 'versions') return false;
    const suspects = task.replicas.filter((replica) => !this.#mayRespond(read, replica));
    if (suspects.length === 0) return false;
    const unmet = unmetIn(
      [...task.readQuorum, ...task.writeQuorum],
      (replica) => !suspects.includes(replica) || fallbacks.mayCover(replica),
    );
    if (unmet.length === 0) return false;
    this.#waiting.delete(read.id);
    this.#refuse(read, unmet, `${this.#parts.core.self} suspects ${nodeList(suspects)}`, suspects);
    return true;
  }

  #refuse({ task }: Read, unmet: Quorum, why: string, suspects: readonly NodeId[] = []): void {
    const writes = task.op.kind === 'del' ? 'a deletion' : 'a write without a context';
    const operation = isWrite(task.op) ? `${writes} reads the key first, and` : 'the read';
    this.#parts.core.refuse(task.asker, `${operation} needs ${describeQuorum(unmet)}, but ${why}`, suspects);
  }

  #reply(read: Read, shown: KeyVersions): void {
    const { core } = this.#parts;
    read.hasReplied = true;
    core.answer(read.task.asker, {
      type: 'ok',
      ...sourcesOf(read),
      ...formReadResult(core, read.task, shown, read.responses),
    });
  }
}

function unansweredIn({ task, responses }: Read): Quorum {
  return unmetIn(task.readQuorum, (replica) => responses.has(replica));
}

function sourcesOf({ responses, fallbacks }: Read): FirstRead['sources'] {
  return { copies: responses.size, holders: [...responses.keys()], ...fallbacks.outcomeField };
}

/** The result of a read, in the form that its operation asks for. */
function formReadResult(
  core: LeaderlessCore,
  task: Task,
  shown: KeyVersions,
  responses: Responses,
): Pick<Extract<Outcome, { type: 'ok' }>, 'at' | 'result' | 'context'> {
  const { key, op } = task;
  // A write replaces all that its context covers, so only a read that shows all values returns a context. That includes
  // the context which the client sent, so a client need keep only its newest one for each key.
  const showsAll = op.kind === 'get' || op.kind === 'versions';
  const context = core.formatContext(key, joinClocks(knownClock(shown), task.context ?? []));
  return {
    at: newestPosition(shown),
    result: resultOf(task, shown, responses),
    ...(showsAll ? { context } : {}),
  };
}

function resultOf({ op, replicas }: Task, shown: KeyVersions, responses: Responses): Result {
  const values = valuesOf(shown);
  switch (op.kind) {
    case 'mget':
      return { kind: 'values', values: [oneValueOf(shown)] };
    case 'exists':
      return { kind: 'count', count: values.length > 0 ? 1 : 0 };
    case 'versions':
      return {
        kind: 'replicas',
        replicas: replicas.map((node) => ({ node, versions: versionsAt(responses.get(node)) })),
      };
    default:
      return { kind: 'siblings', values };
  }
}

function versionsAt(response: KeyVersions | undefined): readonly Version[] | null {
  return response?.siblings.map((version) => ({ at: positionOfDot(version), value: version.value })) ?? null;
}
