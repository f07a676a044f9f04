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
import type { LevelledRequest, QuorumRules } from './quorum-rules.ts';
import { nameOfVersion, writtenBy } from './tries.ts';

type Answered = Extract<Outcome, { type: 'ok' | 'unknown' }>;

/** A request on one key, with the clocks that the disks had when its node took it. */
interface Asked extends LevelledRequest {
  readonly request: Request;
  readonly due: ReturnType<QuorumRules['listDue']>;
  /** The node had the newest layout, in which no keys move. */
  readonly wasSteady: boolean;
  /** The nodes that take part. */
  readonly replicas: readonly NodeId[];
  /** The number of these nodes for which the client waits. */
  readonly need: number;
  readonly begun: readonly { readonly node: NodeId; readonly disk: DiskId; readonly clock: VersionVector }[];
}

/** Checks each answer at the moment when it is given. */
export class ReplyRules {
  readonly #facts: LeaderlessFacts;
  readonly #asked = new Map<RequestId, Asked>();

  readonly #quorums: QuorumRules;

  constructor(facts: LeaderlessFacts, quorums: QuorumRules) {
    this.#quorums = quorums;
    this.#facts = facts;
  }

  /** Called before the disks are read, because a read may show what they had before this turn. */
  stepped({ node, inputs, before }: Turn<LeaderlessStatus>): void {
    for (const input of inputs)
      if (input.type === 'request') this.#ask(node.id, input.id, input.request, before?.layout);
  }

  /** Learns the versions that only answers show. */
  learn({ inputs, effects }: Turn<LeaderlessStatus>): void {
    for (const effect of effects) {
      if (effect.type === 'send') this.#learnForwarded(effect.message as LeaderlessMessage, inputs);
      if (effect.type !== 'reply' || effect.outcome.type === 'refused') continue;
      const request = this.#asked.get(effect.id)?.request;
      if (request !== undefined && isWrite(request.op)) this.#learnVersion(request, effect.outcome);
    }
  }

  replied({ effects }: Turn<LeaderlessStatus>): void {
    for (const effect of effects) {
      if (effect.type !== 'reply') continue;
      const asked = this.#asked.get(effect.id);
      this.#asked.delete(effect.id);
      if (asked !== undefined) this.#judge(asked, effect.outcome);
    }
  }

  downed({ id }: SimNode): void {
    for (const [request, { node }] of this.#asked) if (node === id) this.#asked.delete(request);
  }

  #ask(node: NodeId, id: RequestId, request: Request, ownLayout = 0): void {
    const { disks, tries, settings, layouts } = this.#facts;
    const { op } = request;
    tries.stepped(request);
    const key = keyOfOp(op);
    if (key === null) return;
    const replicas = request.replicas ?? layouts.newest.placeKey(key).readers;
    const usual = isWrite(op)
      ? settings.writeLevel
      : request.replicas === undefined
        ? settings.readLevel
        : 'all';
    const level = request.level ?? usual;
    const need = levelOf(level, replicas.length) ?? 0;
    const { number: layout, change } = layouts.newest.layout;
    const wasSteady = change === null && ownLayout === layout;
    const begun = replicas.map((home) => ({
      node: home,
      disk: disks.diskOf(home).disk,
      clock: disks.clockOf(home, key),
    }));
    this.#asked.set(id, {
      node,
      request,
      key,
      replicas,
      need,
      begun,
      level,
      layout,
      wasSteady,
      due: this.#quorums.listDue(key),
    });
  }

  /** The answer to a forwarded write may reach its client late or never, and other answers already depend on the write. */
  #learnForwarded(sent: LeaderlessMessage, inputs: Turn<LeaderlessStatus>['inputs']): void {
    if (sent.class !== 'forwarded' || sent.outcome.type !== 'ok') return;
    for (const input of inputs) {
      const message = input.type === 'message' ? (input.message as LeaderlessMessage) : null;
      if (message?.class === 'forward' && message.id === sent.id)
        this.#learnVersion(message.request, sent.outcome);
    }
  }

  /** If the only home of a key replaces a version in the turn that made it, only the answer shows this version. */
  #learnVersion(request: Request, { at, result, context }: Answered): void {
    if (at === undefined || (result?.kind === 'count' && result.count === 0)) return;
    const { known } = this.#facts;
    const key = keyOfOp(request.op)!;
    const dot = dotOfPosition(at);
    if (known.find(key, dot) !== null) return;
    const clock = context === undefined ? [] : wholeClock(key, context);
    known.meet(key, { ...dot, ...writtenBy(request), wall: 0 }, clock);
  }

  #judge(asked: Asked, outcome: Outcome): void {
    const { request } = asked;
    const { op } = request;
    if (outcome.type === 'refused') {
      this.#facts.tries.didNothing(request);
      return;
    }
    if (isWrite(op)) this.#judgeWrite(asked, outcome);
    else if (outcome.type === 'ok') this.#judgeRead(asked, outcome);
    if (this.#facts.settings.versions === 'dotted') this.#hidesNothing(asked, outcome);
  }

  #judgeWrite(asked: Asked, outcome: Answered): void {
    const { request, key } = asked;
    const { known, tries } = this.#facts;
    const { at, result } = outcome;
    if (at === undefined) return;
    if (result?.kind === 'count' && result.count === 0) {
      tries.didNothing(request);
      const found = known.uncollected(key, wholeClock(key, outcome.context!));
      if (at.index > 0) this.#quorums.checkWrite(asked, outcome, found);
      return;
    }
    const dot = dotOfPosition(at);
    const version = writtenBy(request);
    this.#learnVersion(request, outcome);
    const made = known.find(key, dot)!;
    const facts = () => ({ key, outcome: JSON.stringify(outcome), made: JSON.stringify(made) });
    must(
      nameOfVersion(made) === nameOfVersion(version),
      'an answer names the version that the write made',
      facts,
    );
    this.#quorums.checkWrite(asked, outcome, known.uncollected(key, [[dot.actor, dot.counter]]));
    if (
      request.op.kind === 'put' &&
      request.client === undefined &&
      request.context === undefined &&
      this.#countsPlainly(asked)
    )
      this.#replacesAll(asked, outcome);
  }

  /** A client that has neither a name nor a context knows one value for each key, and replaces it. */
  #replacesAll({ key, request, begun, need }: Asked, outcome: Answered): void {
    const { settings, known, layouts } = this.#facts;
    const found = this.#sureToMeet(begun, request.level === undefined ? Math.max(settings.r, need) : need);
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

  #judgeRead(asked: Asked, outcome: Answered): void {
    const { request, key, replicas, need, begun } = asked;
    const { settings, known, disks } = this.#facts;
    const { context, result } = outcome;
    const facts = () => ({ key, request: JSON.stringify(request), outcome: JSON.stringify(outcome) });
    if (result?.kind === 'replicas') {
      for (const { node, versions } of result.replicas) {
        for (const { at, value } of versions ?? []) {
          const dot = dotOfPosition(at);
          const isThere = covers(disks.everKnown(node, key), dot);
          const version = known.find(key, dot);
          must(
            isThere && (version === null || version.value === value),
            'what is shown of a replica is on its disk',
            facts,
          );
        }
      }
      return;
    }
    if (context === undefined) return;
    const shown = parseContext(key, context)!.seen;
    if (request.replicas === undefined) this.#quorums.checkRead(asked, outcome, shown, asked.due);
    if (!this.#countsPlainly(asked) || outcome.standIns !== undefined) return;
    must(
      includesClock(shown, this.#sureToMeet(begun, need)),
      'a read shows what so many replicas had that it must meet one of them',
      facts,
    );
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

  /** True if the operation needed any `need` of the same homes from its start to its end. */
  #countsPlainly({ wasSteady, layout, level }: Asked): boolean {
    return wasSteady && layout === this.#facts.layouts.number && !isRegional(level);
  }

  /**
   * Finds the versions that any `count` of these replicas must show, because so many of them had these versions.
   * Replaced disks do not count.
   */
  #sureToMeet(begun: Asked['begun'], count: number): VersionVector {
    const { disks } = this.#facts;
    const clocks = begun.map(({ node, disk, clock }) =>
      disks.diskOf(node).disk === disk ? new Map(clock) : new Map<DiskId, number>(),
    );
    const makers = new Set(clocks.flatMap((clock) => [...clock.keys()]));
    return [...makers].flatMap((maker) => {
      const counters = clocks.map((clock) => clock.get(maker) ?? 0).toSorted((a, b) => b - a);
      const counter = counters[counters.length - count] ?? 0;
      return counter === 0 ? [] : [[maker, counter] as const];
    });
  }

  /** The next write with this context replaces all that it covers, so the client must have seen the values. */
  #hidesNothing({ key, request }: Asked, { result, context }: Answered): void {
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

function valuesIn(result: Answered['result']): readonly (string | null)[] {
  if (result?.kind === 'siblings' || result?.kind === 'values') return result.values;
  if (result?.kind !== 'replicas') return [];
  return result.replicas.flatMap(({ versions }) => versions?.map(({ value }) => value) ?? []);
}

function wholeClock(key: string, context: string): VersionVector {
  const { seen, hidden } = parseContext(key, context)!;
  return joinClocks(seen, hidden);
}
