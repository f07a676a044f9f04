/**
 * Checks each reply of a leaderless node against what the disks held when the request began, and hold now.
 *
 * Example with n=3: when a read with r=2 begins, the disks have the writes of n1 up to the counters 5, 4 and 2. Any two
 * of them include one with at least 4. So the read must show n1:4, whether that write was acknowledged or not.
 *
 * A dot, such as n1:4, names one version of a key. A clock is a version vector, which covers dots. A context is the
 * clock that a client gets with a reply, and sends with its next write to say which versions that write replaces.
 */
import { parseContext } from '../../../replication/causality/context.ts';
import type { LeaderlessMessage } from '../../../replication/leaderless/message.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import { isRegional, levelOf } from '../../../replication/requests/levels.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import {
  isWrite,
  type Outcome,
  type Request,
  type RequestId,
  keyOfOp,
} from '../../../replication/requests/request.ts';
import {
  covers,
  dotOfPosition,
  includesClock,
  joinClocks,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import type { Turn } from '../turn.ts';
import type { LeaderlessFacts } from './facts.ts';
import type { LevelledRequest, QuorumRules, StrictWrites } from './quorum-rules.ts';
import { nameOfVersion, writtenBy } from './tries.ts';

type Reply = Extract<Outcome, { type: 'ok' | 'unknown' }>;
type ReplicaListing = Extract<Reply['result'], { kind: 'replicas' }>;

/** A request on one key, with the clocks that the disks had when its node took it. */
interface OpenRequest extends LevelledRequest {
  readonly request: Request;
  /** The strict writes of the key that were acknowledged by then. */
  readonly earlierWrites: StrictWrites;
  /** The node had the newest layout, in which no keys move. */
  readonly wasSteady: boolean;
  /** The nodes that take part. */
  readonly replicas: readonly NodeId[];
  /** The number of these nodes for which the client waits. */
  readonly need: number;
  readonly disksAtStart: readonly {
    readonly node: NodeId;
    readonly disk: DiskId;
    readonly clock: VersionVector;
  }[];
}

export class ReplyRules {
  readonly #facts: LeaderlessFacts;
  readonly #quorums: QuorumRules;
  readonly #open = new Map<RequestId, OpenRequest>();

  constructor(facts: LeaderlessFacts, quorums: QuorumRules) {
    this.#quorums = quorums;
    this.#facts = facts;
  }

  /** Called before the disks are read, because a read may show what they had before this turn. */
  stepped({ node, inputs, before }: Turn<LeaderlessStatus>): void {
    for (const input of inputs)
      if (input.type === 'request') this.#noteRequest(node.id, input.id, input.request, before?.layout);
  }

  /** Records the versions that no disk shows, but a reply does. */
  learn({ inputs, effects }: Turn<LeaderlessStatus>): void {
    for (const effect of effects) {
      if (effect.type === 'send') this.#learnForwarded(effect.message as LeaderlessMessage, inputs);
      if (effect.type !== 'reply' || effect.outcome.type === 'refused') continue;
      const request = this.#open.get(effect.id)?.request;
      if (request !== undefined && isWrite(request.op)) this.#learnVersion(request, effect.outcome);
    }
  }

  replied({ effects }: Turn<LeaderlessStatus>): void {
    for (const effect of effects) {
      if (effect.type !== 'reply') continue;
      const open = this.#open.get(effect.id);
      this.#open.delete(effect.id);
      if (open !== undefined) this.#checkReply(open, effect.outcome);
    }
  }

  downed({ id }: SimNode): void {
    for (const [request, { node }] of this.#open) if (node === id) this.#open.delete(request);
  }

  #noteRequest(node: NodeId, id: RequestId, request: Request, nodeLayout = 0): void {
    const { disks, tries, layouts } = this.#facts;
    tries.stepped(request);
    const key = keyOfOp(request.op);
    if (key === null) return;

    const replicas = request.replicas ?? layouts.newest.placeKey(key).readers;
    const level = request.level ?? this.#defaultLevel(request);
    const need = levelOf(level, replicas.length) ?? 0;
    const { number: layout, change } = layouts.newest.layout;
    const wasSteady = change === null && nodeLayout === layout;
    const disksAtStart = replicas.map((replica) => ({
      node: replica,
      disk: disks.diskOf(replica).disk,
      clock: disks.clockOf(replica, key),
    }));
    const earlierWrites = this.#quorums.listStrictWrites(key);
    this.#open.set(id, {
      node,
      request,
      key,
      replicas,
      need,
      disksAtStart,
      level,
      layout,
      wasSteady,
      earlierWrites,
    });
  }

  #defaultLevel({ op, replicas }: Request): string {
    const { writeLevel, readLevel } = this.#facts.settings;
    if (isWrite(op)) return writeLevel;
    return replicas === undefined ? readLevel : 'all';
  }

  /** The reply to a forwarded write may reach its client late or never, while other replies already depend on it. */
  #learnForwarded(sent: LeaderlessMessage, inputs: Turn<LeaderlessStatus>['inputs']): void {
    if (sent.class !== 'forwarded' || sent.outcome.type !== 'ok') return;
    for (const input of inputs) {
      const message = input.type === 'message' ? (input.message as LeaderlessMessage) : null;
      if (message?.class === 'forward' && message.id === sent.id)
        this.#learnVersion(message.request, sent.outcome);
    }
  }

  /** If the only replica of a key replaces a version in the turn that made it, only the reply shows this version. */
  #learnVersion(request: Request, { at, result, context }: Reply): void {
    if (at === undefined || (result?.kind === 'count' && result.count === 0)) return;
    const { known } = this.#facts;
    const key = keyOfOp(request.op)!;
    const dot = dotOfPosition(at);
    if (known.find(key, dot) !== null) return;
    const clock = context === undefined ? [] : wholeClock(key, context);
    known.record(key, { ...dot, ...writtenBy(request), wall: 0 }, clock);
  }

  #checkReply(open: OpenRequest, outcome: Outcome): void {
    const { request } = open;
    const { op } = request;
    if (outcome.type === 'refused') {
      this.#facts.tries.didNothing(request);
      return;
    }
    if (isWrite(op)) this.#checkWrite(open, outcome);
    else if (outcome.type === 'ok') this.#checkRead(open, outcome);
    if (this.#facts.settings.versions === 'dotted') this.#checkContext(open, outcome);
  }

  #checkWrite(open: OpenRequest, outcome: Reply): void {
    const { request, key } = open;
    const { known, tries } = this.#facts;
    const { at, result } = outcome;
    if (at === undefined) return;

    // A deletion that found no value makes no version. Its reply confirms the versions that it found.
    if (result?.kind === 'count' && result.count === 0) {
      tries.didNothing(request);
      const found = known.uncollected(key, wholeClock(key, outcome.context!));
      if (at.index > 0) this.#quorums.checkWrite(open, outcome, found);
      return;
    }

    const dot = dotOfPosition(at);
    const requested = writtenBy(request);
    this.#learnVersion(request, outcome);
    const made = known.find(key, dot)!;
    const facts = () => ({ key, outcome: JSON.stringify(outcome), made: JSON.stringify(made) });
    must(
      nameOfVersion(made) === nameOfVersion(requested),
      'an answer names the version that the write made',
      facts,
    );
    this.#quorums.checkWrite(open, outcome, known.uncollected(key, [[dot.actor, dot.counter]]));

    const isBlind =
      request.op.kind === 'put' && request.client === undefined && request.context === undefined;
    if (isBlind && this.#hadPlainQuorum(open)) this.#checkBlindWrite(open, outcome);
  }

  /**
   * A client that sends neither its name nor a context, as a Redis client, expects one value for each key. So its write
   * must replace each version that a read at the same time could not have missed.
   */
  #checkBlindWrite({ key, request, disksAtStart, need }: OpenRequest, outcome: Reply): void {
    const { settings, known, layouts } = this.#facts;
    const readCount = request.level === undefined ? Math.max(settings.r, need) : need;
    const found = this.#findUnmissable(disksAtStart, readCount);
    if (settings.versions !== 'dotted' || layouts.wasSloppy || outcome.result?.kind !== 'siblings') return;
    const { values } = outcome.result;
    for (const version of known.between(key, [], found)) {
      must(
        version.value === null || !values.includes(version.value),
        'a write without a context replaces what a read would have shown',
        () => ({
          key,
          request: JSON.stringify(request),
          left: JSON.stringify(version),
        }),
      );
    }
  }

  #checkRead(open: OpenRequest, outcome: Reply): void {
    const { request, key, replicas, need, disksAtStart } = open;
    const { settings, known, disks } = this.#facts;
    const { context, result } = outcome;
    const facts = () => ({ key, request: JSON.stringify(request), outcome: JSON.stringify(outcome) });
    if (result?.kind === 'replicas') return this.#checkReplicaListing(key, result, facts);
    if (context === undefined) return;

    const shown = parseContext(key, context)!.seen;
    if (request.replicas === undefined) this.#quorums.checkRead(open, outcome, shown, open.earlierWrites);

    if (!this.#hadPlainQuorum(open) || outcome.standIns !== undefined) return;
    must(
      includesClock(shown, this.#findUnmissable(disksAtStart, need)),
      'a read shows what so many replicas had that it must meet one of them',
      facts,
    );

    // A later read of `need` replicas meets one with these versions if at least n - need + 1 replicas have them.
    if (settings.readRepair !== 'sync' || request.context !== undefined) return;
    const holders = replicas.filter((node) =>
      includesClock(disks.everKnown(node, key), known.uncollected(key, shown)),
    );
    must(
      holders.length >= Math.min(replicas.length, settings.n - need + 1),
      'with synchronous repair, every later read meets a replica that has what a read shows',
      facts,
    );
  }

  /** Checks a reply that lists the versions of each replica separately. */
  #checkReplicaListing(key: string, { replicas }: ReplicaListing, facts: () => Record<string, string>): void {
    const { known, disks } = this.#facts;
    for (const { node, versions } of replicas) {
      for (const { at, value } of versions ?? []) {
        const dot = dotOfPosition(at);
        const wasOnDisk = covers(disks.everKnown(node, key), dot);
        const version = known.find(key, dot);
        const hasRightValue = version === null || version.value === value;
        must(wasOnDisk && hasRightValue, 'what is shown of a replica is on its disk', facts);
      }
    }
  }

  /** True if the operation needed any `need` nodes of one preference list, which did not change while it ran. */
  #hadPlainQuorum({ wasSteady, layout, level }: OpenRequest): boolean {
    return wasSteady && layout === this.#facts.layouts.number && !isRegional(level);
  }

  /** The versions that a read of any `count` of these replicas finds. A disk replaced since then counts as empty. */
  #findUnmissable(disksAtStart: OpenRequest['disksAtStart'], count: number): VersionVector {
    const { disks } = this.#facts;
    const clocks = disksAtStart.map(({ node, disk, clock }) =>
      disks.diskOf(node).disk === disk ? new Map(clock) : new Map<DiskId, number>(),
    );
    const unmissable: [DiskId, number][] = [];
    for (const actor of new Set(clocks.flatMap((clock) => [...clock.keys()]))) {
      // In the worst case, the read gets the `count` lowest counters, and shows the highest of those.
      const ascending = clocks.map((clock) => clock.get(actor) ?? 0).toSorted((a, b) => a - b);
      const counter = ascending[count - 1] ?? 0;
      if (counter !== 0) unmissable.push([actor, counter]);
    }
    return unmissable;
  }

  /**
   * The next write with this context replaces all versions that the context covers. So the client must have seen each
   * of them, or a write that replaced it.
   */
  #checkContext({ key, request }: OpenRequest, { result, context }: Reply): void {
    if (context === undefined) return;
    const { known } = this.#facts;
    const clock = parseContext(key, context)!.seen;
    const seen = request.context === undefined ? [] : parseContext(key, request.context)!.seen;
    const values = valuesIn(result);
    for (const version of known.between(key, [], clock)) {
      const { value } = version;
      const isSeen = value === null || values.includes(value) || covers(seen, version);
      must(
        isSeen || known.isReplaced(version, clock),
        'a context covers no version that its client has not seen',
        () => ({ key, request: JSON.stringify(request), context, hidden: JSON.stringify(version) }),
      );
    }
  }
}

function valuesIn(result: Reply['result']): readonly (string | null)[] {
  if (result?.kind === 'siblings' || result?.kind === 'values') return result.values;
  if (result?.kind !== 'replicas') return [];
  return result.replicas.flatMap(({ versions }) => versions?.map(({ value }) => value) ?? []);
}

/** The versions of a context, including those that its client has not seen. */
function wholeClock(key: string, context: string): VersionVector {
  const { seen, hidden } = parseContext(key, context)!;
  return joinClocks(seen, hidden);
}
