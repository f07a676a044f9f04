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
import { StandIns } from './fallback-nodes.ts';
import type { Task } from './task.ts';
import { Waiting } from './waiting.ts';
import { joinClocks, positionOfDot } from '../causality/version-vector.ts';
import type { LeaderlessCore } from './core.ts';

/** The versions at each home that has answered. */
type Held = ReadonlyMap<NodeId, KeyVersions>;

interface Read {
  readonly id: OperationId;
  readonly task: Task;
  readonly untilMs: number;
  /** The homes that were asked: all that were not suspected. */
  readonly asked: readonly NodeId[];
  readonly standIns: StandIns;
  /** The versions at each home that has answered. After a repair was sent, these include the repaired ones. */
  readonly held: Map<NodeId, KeyVersions>;
  /** The join of all answers. */
  joined: KeyVersions;
  /** The versions for the client: the join of the first answers. Null until there are enough answers. */
  shown: KeyVersions | null;
  /** Nodes that are known to have all versions of `shown` on their disks. */
  readonly holders: Set<NodeId>;
  answered: boolean;
}

/** A write that had to read its context first, and the result of this read. */
export interface FirstRead {
  readonly task: Task;
  readonly seen: KeyVersions;
  readonly sources: Pick<Extract<Outcome, { type: 'ok' }>, 'copies' | 'holders' | 'standIns'>;
}

/** Reads a key at several replicas, and repairs those that have less than others. */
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
      asked: task.replicas.filter((node) => !detector.isSuspected(node)),
      standIns: new StandIns(this.#parts, task),
      held: new Map(),
      joined: noVersions,
      shown: null,
      holders: new Set(),
      answered: false,
    };
    this.#waiting.add(read.id, read);
    this.#fetch(read);
  }

  onFetched(from: NodeId, { id, versions }: MessageOf<'fetched'>): void {
    const read = this.#waiting.get(id);
    if (read === undefined || read.held.has(from)) return;
    this.#take(read, from, versions);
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
      if (read.answered) this.#advance(read);
      else this.#fetch(read);
    }
  }

  /** Ends all reads, and returns the tasks that have no answer yet. */
  takeOpen(): readonly Task[] {
    const reads = this.#waiting.all();
    for (const { id } of reads) this.#waiting.delete(id);
    return reads.flatMap(({ task, answered }) => (answered ? [] : [task]));
  }

  /** Repeats messages that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const read of this.#waiting.takeSilent()) {
      if (read.answered) continue;
      for (const node of read.held.keys()) {
        if (read.shown !== null && !read.holders.has(node)) this.#store(read, node);
      }
      this.#fetch(read);
    }
  }

  onDeadline(): void {
    for (const read of this.#waiting.takeDue()) {
      const { task, held, holders } = read;
      if (read.answered) continue;
      if (task.op.kind === 'versions') this.#answer(read, read.joined);
      else if (read.shown === null)
        this.#refuse(read, unansweredIn(read), `only ${nodeList([...held.keys()])} answered`);
      else {
        const unmet = unmetIn(task.need, (home) => holders.has(home));
        this.#refuse(read, unmet, `only ${nodeList([...holders])} confirmed to have the newest versions`);
      }
    }
  }

  /** Asks the nodes that have yet to answer. */
  #fetch(read: Read): void {
    const { core, keys, hints } = this.#parts;
    const { id, asked, held, standIns } = read;
    const { key } = read.task;
    standIns.choose((home) => held.has(home));
    if (this.#refuseIfHopeless(read)) return;
    for (const node of asked) {
      if (held.has(node)) continue;
      if (node === core.self) this.#take(read, node, keys.get(key));
      else core.send(node, { class: 'fetch', id, key });
    }
    for (const { node } of standIns.awaited) {
      if (node === core.self) this.#take(read, node, hints.get(key));
      else core.send(node, { class: 'fetch', id, key, hints: true });
    }
    this.#advance(read);
  }

  #take(read: Read, from: NodeId, versions: KeyVersions): void {
    const { key, settings } = read.task;
    const rule = settings.versions;
    read.joined = this.#parts.core.discards.join(partitionOf(key), read.joined, versions, settings);
    if (read.standIns.has(from)) return read.standIns.noteAnswer(from);
    read.held.set(from, versions);
    if (read.shown !== null && containsVersions(versions, read.shown, rule)) read.holders.add(from);
  }

  /** Answers, repairs and ends a read, as far as that is possible now. */
  #advance(read: Read): void {
    const { task, held, asked } = read;
    const isComplete = asked.every((node) => held.has(node) || this.#parts.detector.isSuspected(node));
    if (task.op.kind === 'versions') {
      if (isComplete) this.#answer(read, read.joined);
    } else if (!this.#hasEnough(read)) return;
    else if (isWrite(task.op)) {
      this.#waiting.delete(read.id);
      this.#write({ task, seen: read.joined, sources: sourcesOf(read) });
    } else {
      read.shown ??= this.#show(read);
      const behind = task.settings.readRepair === 'off' ? [] : this.#repairOwnCopy(read);
      const isHeld =
        read.shown.clock.length === 0 ||
        isMet(task.need, (home) => read.holders.has(home) || read.standIns.covers(home));
      if (!read.answered && isHeld) this.#answer(read, read.shown);
      // An answer that does not wait for the repair leaves before it.
      for (const node of behind) this.#store(read, node);
    }
    if (isComplete && read.answered) this.#waiting.delete(read.id);
  }

  /** A stand-in has only the newest writes. So it counts only where the homes that may still answer are too few. */
  #hasEnough(read: Read): boolean {
    const { held, standIns } = read;
    if (read.shown !== null) return true;
    const isAwaited = (home: NodeId): boolean => !held.has(home) && this.#mayAnswer(read, home);
    const short = unansweredIn(read);
    if (short.some(({ among }) => among.some(isAwaited))) return false;
    return isMet(short, (home) => held.has(home) || standIns.covers(home));
  }

  #mayAnswer({ asked, held }: Read, home: NodeId): boolean {
    return held.has(home) || (asked.includes(home) && !this.#parts.detector.isSuspected(home));
  }

  #show(read: Read): KeyVersions {
    for (const [node, versions] of read.held) {
      if (containsVersions(versions, read.joined, read.task.settings.versions)) read.holders.add(node);
    }
    return read.joined;
  }

  /** Returns the other nodes that need a repair, and counts them as repaired. */
  #repairOwnCopy(read: Read): readonly NodeId[] {
    const { task, held, joined } = read;
    const behind: NodeId[] = [];
    for (const [node, versions] of held) {
      if (containsVersions(versions, joined, task.settings.versions)) continue;
      held.set(node, joined);
      if (node === this.#parts.core.self) this.#store(read, node);
      else behind.push(node);
    }
    return behind;
  }

  #store({ id, task, joined, holders }: Read, node: NodeId): void {
    const { core, keys } = this.#parts;
    if (node !== core.self)
      core.send(node, { class: 'store', id, for: 'read-repair', key: task.key, versions: joined });
    else if (keys.join(task.key, joined, true) !== 'refused') holders.add(node);
  }

  /** Refuses a read if too few replicas are left that can answer. */
  #refuseIfHopeless(read: Read): boolean {
    const { task, standIns } = read;
    if (task.op.kind === 'versions') return false;
    const suspects = task.replicas.filter((home) => !this.#mayAnswer(read, home));
    if (suspects.length === 0) return false;
    const unmet = unmetIn(
      [...task.answers, ...task.need],
      (home) => !suspects.includes(home) || standIns.mayCover(home),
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

  #answer(read: Read, shown: KeyVersions): void {
    const { core } = this.#parts;
    read.answered = true;
    core.answer(read.task.asker, {
      type: 'ok',
      ...sourcesOf(read),
      ...formReadResult(core, read.task, shown, read.held),
    });
  }
}

function unansweredIn({ task, held }: Read): Quorum {
  return unmetIn(task.answers, (home) => held.has(home));
}

function sourcesOf({ held, standIns }: Read): FirstRead['sources'] {
  return { copies: held.size, holders: [...held.keys()], ...standIns.named };
}

/** The result of a read, in the form that its operation asks for. */
function formReadResult(
  core: LeaderlessCore,
  task: Task,
  shown: KeyVersions,
  held: Held,
): Pick<Extract<Outcome, { type: 'ok' }>, 'at' | 'result' | 'context'> {
  const { key, op } = task;
  // Other reads do not show all values, and a write replaces everything that its context covers.
  const showsAll = op.kind === 'get' || op.kind === 'versions';
  const context = core.formatContext(key, joinClocks(knownClock(shown), task.context ?? []));
  return { at: newestPosition(shown), result: resultOf(task, shown, held), ...(showsAll ? { context } : {}) };
}

function resultOf({ op, replicas }: Task, shown: KeyVersions, held: Held): Result {
  const values = valuesOf(shown);
  switch (op.kind) {
    case 'mget':
      return { kind: 'values', values: [oneValueOf(shown)] };
    case 'exists':
      return { kind: 'count', count: values.length > 0 ? 1 : 0 };
    case 'versions':
      return {
        kind: 'replicas',
        replicas: replicas.map((node) => ({ node, versions: versionsAt(held.get(node)) })),
      };
    default:
      return { kind: 'siblings', values };
  }
}

function versionsAt(held: KeyVersions | undefined): readonly Version[] | null {
  return held?.siblings.map((one) => ({ at: positionOfDot(one), value: one.value })) ?? null;
}
