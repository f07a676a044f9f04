/**
 * One node of a leaderless (Dynamo-style) cluster, as a state machine without I/O: `step` takes an input, passes it to the
 * part that handles it, and returns the effects. A client's put with a context, for example, goes to `Writes`, which makes
 * the version, and on to `WriteCopies`. The effects are a `store` for each other replica; a later `stored` yields the reply.
 */
import { unreachable } from '../../lib/assert.ts';
import type { Layout } from '../layout.ts';
import { zeroPosition } from '../log/position.ts';
import type {
  Boot,
  Effect,
  Input,
  MessageInput,
  ModeOptions,
  OperatorCommand,
  Replica,
} from '../protocol.ts';
import { isWrite, type Outcome, type Request, type Result } from '../requests/request.ts';
import { AntiEntropy } from './anti-entropy.ts';
import { bundleMessages, unbundle } from './bundles.ts';
import { WriteCopies } from './copies.ts';
import { LeaderlessCore } from './core.ts';
import { FailureDetector } from './failure-detector.ts';
import { Forwards } from './forwards.ts';
import { Handoff } from './handoff.ts';
import { Hints } from './hints.ts';
import { Keys } from './keys.ts';
import { Leftovers } from './leftovers.ts';
import type { Asker, LeaderlessMessage, MessageOf } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { Reads } from './reads.ts';
import type { LeaderlessStatus } from './status.ts';
import { taskOf } from './task.ts';
import { TombstoneExpiry } from './tombstones.ts';
import { Writes } from './writes.ts';
import type { NodeId } from '../node-id.ts';
import { partitionOf } from './ring.ts';

export class LeaderlessReplica implements Replica<LeaderlessStatus> {
  readonly #core: LeaderlessCore;
  readonly #parts: LeaderlessParts;
  readonly #reads: Reads;
  readonly #writes: Writes;
  readonly #copies: WriteCopies;
  readonly #forwards: Forwards;
  readonly #handoff: Handoff;
  readonly #antiEntropy: AntiEntropy;
  readonly #leftovers: Leftovers;
  readonly #expiry: TombstoneExpiry;

  constructor(boot: Boot) {
    const core = new LeaderlessCore(boot);
    const parts = { core, keys: new Keys(core), hints: new Hints(core), detector: new FailureDetector(core) };
    this.#core = core;
    this.#parts = parts;
    this.#copies = new WriteCopies(parts);
    this.#writes = new Writes(parts, this.#copies);
    this.#reads = new Reads(parts, (read) => this.#writes.begin(read.task, read));
    this.#forwards = new Forwards(core, parts.detector);
    this.#handoff = new Handoff(parts);
    this.#antiEntropy = new AntiEntropy(parts);
    this.#leftovers = new Leftovers(parts);
    this.#expiry = new TombstoneExpiry(parts);
  }

  step(input: Input): readonly Effect[] {
    this.#core.now = input.now;
    this.#core.wall = input.wall;
    switch (input.type) {
      case 'start':
        this.#core.startedAt = input.now;
        this.#parts.detector.start();
        break;
      case 'message':
        if (this.#core.peers.includes(input.from))
          for (const message of unbundle(input.message)) this.#onMessage(input, message);
        break;
      case 'request':
        this.#onRequest({ kind: 'client', id: input.id }, input.request);
        break;
      case 'timer':
        if (input.name === 'heartbeat') this.#onTick();
        else this.#onDeadline();
        break;
      case 'appended':
        break;
      case 'operator':
        this.#core.answer({ kind: 'client', id: input.id }, this.#obey(input.command));
        break;
      default:
        unreachable(input);
    }
    return this.#core.takeEffects();
  }

  bundle(effects: readonly Effect[]): readonly Effect[] {
    return this.#core.settings.bundles ? bundleMessages(effects) : effects;
  }

  status(): LeaderlessStatus {
    const { core, keys, hints, detector } = this.#parts;
    return {
      keys: keys.size,
      suspects: detector.suspects,
      stopped: null,
      pending: this.#copies.size + this.#forwards.size,
      written: this.#writes.made,
      repairs: keys.repairs,
      discarded: core.discards.count,
      heard: detector.heard,
      shared: keys.shared,
      partitions: keys.partitions,
      layout: core.ring.layout.number,
      tombstones: keys.tombstones,
      leftover: this.#leftovers.size,
      hints: hints.counts,
      ...this.#antiEntropy.status,
    };
  }

  #obey(command: OperatorCommand): Outcome {
    if (command.kind === 'configure') this.#configure(command.options, command.layout);
    else if (command.kind === 'repair') this.#antiEntropy.order(command);
    else if (command.kind !== 'members')
      return { type: 'refused', code: 'unsupported', detail: 'this mode has no leader' };
    return { type: 'ok', at: zeroPosition, copies: 1, result: { kind: 'written' } };
  }

  #configure(options: ModeOptions, layout: Layout): void {
    const { core, keys, detector } = this.#parts;
    const before = core.ring.layout.number;
    if (layout.number < before) return;
    core.configure(options, layout);
    detector.onConfigured();
    if (layout.number === before) return;

    for (const part of [keys, this.#leftovers, this.#handoff, this.#antiEntropy, this.#copies])
      part.onLayout();
    // Open reads begin again, because their keys may have other replicas in the new layout.
    for (const { asker, request, untilMs } of this.#reads.takeOpen()) this.#begin(asker, request, untilMs);
  }

  #onMessage(input: MessageInput, message: LeaderlessMessage): void {
    const { from } = input;
    switch (message.class) {
      case 'heartbeat':
        return this.#parts.detector.onHeartbeat(input, message);
      case 'store':
      case 'hint':
      case 'handoff':
        return serveStore(this.#parts, from, message);
      case 'stored':
        // Only the part that has issued the id reacts.
        this.#copies.onStored(from, message);
        this.#reads.onStored(from, message);
        return this.#handoff.onStored(from, message);
      case 'fetch':
        return serveFetch(this.#parts, from, message);
      case 'fetched':
        return this.#reads.onFetched(from, message);
      case 'forward':
        if (!this.#forwards.isNew(input, message)) return;
        return this.#begin(
          { kind: 'node', node: from, id: message.id },
          message.request,
          this.#core.now + message.withinMs,
        );
      case 'forwarded':
        return this.#forwards.onForwarded(message);
      case 'repair':
        return this.#antiEntropy.onRepair(from, message);
      case 'repaired':
        return this.#antiEntropy.onRepaired(input, message);
      default:
        unreachable(message);
    }
  }

  #onRequest(asker: Asker, request: Request): void {
    const core = this.#core;
    const result = this.#readLocally(request);
    if (result === null) return this.#begin(asker, request, core.now + core.settings.writeTimeoutMs);

    const part = (['level', 'replicas', 'context'] as const).find((name) => request[name] !== undefined);
    const detail = `this operation reads only its own node, so it does not follow \`${part}\``;
    if (part === undefined) core.answer(asker, { type: 'ok', at: zeroPosition, copies: 1, result });
    else core.answer(asker, { type: 'refused', code: 'unsupported', detail });
  }

  /** Carries out an operation that reads only this node, such as a scan. Null: the operation is about one key. */
  #readLocally({ op }: Request): Result | null {
    const { keys, hints } = this.#parts;
    switch (op.kind) {
      case 'size':
        return { kind: 'count', count: keys.size };
      case 'scan':
        return keys.scan(op.after, op.limit);
      case 'scan-versions':
        return keys.scanVersions(op.after, op.limit);
      case 'hints':
        return { kind: 'hints', hints: hints.listOldest() };
      default:
        return null;
    }
  }

  /** A forwarded write is never forwarded again: if this node cannot make it, the sender gets a refusal. */
  #begin(asker: Asker, request: Request, untilMs: number): void {
    const task = taskOf(this.#core, asker, request, untilMs);
    const isRefusal = 'type' in task;
    if (isRefusal) return this.#core.answer(asker, task);
    if (!isWrite(task.op)) return this.#reads.begin(task);

    if (asker.kind === 'client' && !this.#writes.canMake(task)) return this.#forwards.begin(task);
    if (!this.#writes.needsRead(task)) return this.#writes.begin(task, null);
    // `Reads` passes the task on to `Writes` once it has read the key.
    if (!this.#writes.refuseIfHopeless(task)) this.#reads.begin(task);
  }

  #onTick(): void {
    const { core, detector } = this.#parts;
    if (detector.onTimer()) this.#reads.onSuspicion();
    core.large.forgetArrived(core.now);
    this.#reads.repeat();
    this.#copies.repeat();
    this.#handoff.onTick();
    this.#antiEntropy.onTick();
    this.#expiry.onTick();
    this.#leftovers.onTick();
  }

  #onDeadline(): void {
    this.#core.woken();
    this.#reads.onDeadline();
    this.#copies.onDeadline();
    this.#forwards.onDeadline();
  }
}

type WithVersions = MessageOf<'store' | 'hint' | 'handoff'>;

/** A node that does not take the versions stays silent, and the sender tries again. */
function serveStore(parts: LeaderlessParts, from: NodeId, message: WithVersions): void {
  if (takeVersions(parts, message)) parts.core.send(from, { class: 'stored', id: message.id });
}

/** A node that does not store the key stays silent, because its empty response would count towards the quorum. */
function serveFetch({ core, keys, hints }: LeaderlessParts, from: NodeId, message: MessageOf<'fetch'>): void {
  const { id, key } = message;
  if (message.hints === true) core.send(from, { class: 'fetched', id, versions: hints.get(key) });
  else if (core.keeps(partitionOf(key))) core.send(from, { class: 'fetched', id, versions: keys.get(key) });
}

/** Stores the versions of a message as keys or as a hint. False if this node does not take them. */
function takeVersions({ core, keys, hints }: LeaderlessParts, message: WithVersions): boolean {
  const { for: incarnation } = message;
  // A write that is addressed to an earlier process of this node has waited in a queue. It is dropped, because a node
  // that was down must miss the writes of that time.
  if (incarnation !== null && incarnation !== 'read-repair' && !core.isSameProcess(incarnation)) return false;

  if (message.class === 'handoff') return message.rows.every((row) => keys.join(...row) !== 'refused');
  const { key, versions } = message;
  if (message.class === 'store') return keys.join(key, versions, incarnation === 'read-repair') !== 'refused';
  // Only a fallback node of the key takes a hint.
  return core.ring.placeKey(key).standIns.includes(core.self) && hints.add(message.home, key, versions);
}
