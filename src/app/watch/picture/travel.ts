import { findEndMs, isFollowed, type PassingMessage } from '../../../cluster/recording/traffic.ts';
import { count } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { rateWindowMs, recordsLateMs } from '../observe/motion/seen-traffic.ts';
import {
  identifyWrite,
  listTravellers,
  appliesLate,
  countDistinctWrites,
  type Traveller,
} from '../observe/motion/under-way.ts';
import type { Observation } from '../observe/observation.ts';
import { shortBytes } from '../node-words.ts';
import type { PictureMoment } from '../slow-motion.ts';
import type { PictureStory, StoryNode } from './story.ts';
import { countWrites, labelMessage, labelWrites, nameType } from './travel-words.ts';

/** A message, or a number of them, at its position on a link. `forms` has its words, the longest first. */
export interface LinkToken {
  readonly forms: readonly string[];
  readonly position: number;
  readonly isLost: boolean;
}

export interface TravelOptions {
  readonly before?: Observation | undefined;
  /** For a live screen or a replay: the time since the poll. Messages move on meanwhile, and links show rates. */
  readonly ageMs?: number | undefined;
  readonly moment?: PictureMoment | undefined;
}

/** The rate of a link is shown for this long after the poll that has measured it. */
export const rateLastsMs = 3000;
/** A few writes are seen one by one, so a link counts them only from this number on. */
const minCounted = 8;
const maxTokens = 3;

/** Says what is on each link, for one direction at a time. */
export class LinkLoads {
  /** The snapshot of all shards. */
  readonly whole: Snapshot;
  readonly isMoment: boolean;
  readonly #story: PictureStory;
  readonly #travellers: ReadonlyMap<string, readonly Traveller[]>;
  readonly #carried: ReadonlyMap<string, readonly PassingMessage[]>;
  /** The time that `#carried` covers, if the links show rates. */
  readonly #spanMs: number | null = null;
  readonly #isCountWhole: boolean = true;
  readonly #fullLinks: ReadonlySet<string> | undefined;
  /** The poll has skipped no record for this long. */
  readonly #knownMs: number;

  constructor(seen: Observation, story: PictureStory, { before, ageMs, moment }: TravelOptions) {
    const { messages = [], atMs = 0, wholeFromMs = 0, fullLinks } = seen.traffic ?? {};
    const travellers = moment?.travellers ?? listTravellers(seen, story.wires, atMs + (ageMs ?? 0));
    this.whole = seen.snapshot;
    this.isMoment = moment !== undefined;
    this.#story = story;
    this.#fullLinks = fullLinks;
    this.#knownMs = wholeFromMs === 0 ? Infinity : atMs - wholeFromMs;
    this.#travellers = Map.groupBy(travellers, ({ message }) => `${message.from} ${message.to}`);
    const toMs = ageMs === undefined ? atMs : atMs - recordsLateMs;
    const wantedMs = ageMs === undefined ? (before?.traffic?.atMs ?? atMs) : toMs - rateWindowMs;
    const fromMs = Math.max(wantedMs, wholeFromMs);
    if (ageMs !== undefined) this.#spanMs = toMs - fromMs;
    else this.#isCountWhole = fromMs === wantedMs;
    const carried = messages.filter(
      (one) =>
        (one.arrivedMs === null ? one.class === 'custom' && one.isDropped : isFollowed(one)) &&
        findEndMs(one) > fromMs &&
        findEndMs(one) <= toMs,
    );
    this.#carried = Map.groupBy((ageMs ?? 0) < rateLastsMs ? carried : [], ({ from, to }) => `${from} ${to}`);
  }

  /** The messages that move from one node to another. */
  listTokens(from: NodeId, to: NodeId): readonly LinkToken[] {
    const own = this.#listDistinct(from, to).filter(({ state }) => state !== 'waiting');
    const together = [
      ...Map.groupBy(
        own,
        ({ position, state, message }) => `${Math.round(position * 10)} ${state} ${message.count > 0}`,
      ).values(),
    ];
    if (together.length > maxTokens) return [{ forms: this.#labelAll(own), position: 0.5, isLost: false }];
    return together.map((all) => ({
      forms:
        all.length === 1 || !isFollowed(all[0]!.message)
          ? labelMessage(all[0]!.message, this.#story)
          : this.#labelAll(all),
      position: all[0]!.position,
      isLost: all[0]!.state === 'lost',
    }));
  }

  /** Forms of the words for the writes that wait on a link. Empty if there are none. */
  labelWaiting(from: StoryNode, to: StoryNode): readonly string[] {
    const own = this.#listDistinct(from.id, to.id).filter(({ state }) => state === 'waiting');
    const messages = own.map(({ message }) => message);
    // A few writes are named, also if they are newer than the boxes.
    const lastIndex = countDistinctWrites(messages) > maxTokens ? this.#findLastDrawn(from.id) : Infinity;
    const known = countDistinctWrites(messages, lastIndex);
    const backlog = this.#measureBacklog(from, to);
    if (backlog !== null && backlog.unit !== 'byte' && backlog.amount !== known)
      return [`${count(backlog.amount, 'entry')} held`, `${backlog.amount} held`, String(backlog.amount)];
    const bytes = backlog?.unit === 'byte' ? shortBytes(backlog.amount) : null;
    if (known === 0)
      return bytes === null || this.listTokens(from.id, to.id).length > 0 ? [] : [`${bytes} held`, bytes];
    const forms = this.#labelAll(own, backlog !== null, lastIndex);
    // Without quotes, a value such as Alice would read as the client who waits.
    const value = known === 1 ? own[0]!.message.writes[0]?.value : undefined;
    const hold = (form: string): string => (form === value ? `"${form}" is held` : `${form} held`);
    return [
      ...(bytes === null ? [] : [`${hold(forms[0]!)} (${bytes})`]),
      ...forms.slice(0, -1).map(hold),
      ...forms,
    ];
  }

  /** The number or rate of the writes that have passed in these directions, in a long and a short form. Empty if they were few. */
  labelCarried(...directions: readonly (readonly [from: NodeId, to: NodeId])[]): readonly string[] {
    const own = directions.flatMap(([from, to]) => this.#carried.get(`${from} ${to}`) ?? []);
    if (own[0]?.class === 'custom') return this.#labelTypes(own.filter(({ isDropped }) => !isDropped));
    const times = own.reduce((sum, one) => sum + one.count, 0);
    const lastIndex = this.#spanMs === null && own[0] ? this.#findLastDrawn(own[0].to) : Infinity;
    const writes = countDistinctWrites(own, lastIndex);
    if (writes === 1 && times >= minCounted) return [`1 write, ${times} times`, `${times} times`];
    if (writes < minCounted) return [];
    const isWhole = this.#isCountWhole && !directions.some((link) => this.#fullLinks?.has(link.join(' ')));
    const number = this.#spanMs === null ? writes : Number(((writes * 1000) / this.#spanMs).toPrecision(2));
    const amount = `${number}${isWhole ? '' : '+'}`;
    if (this.#spanMs !== null) return [`${amount} writes/s`, `${amount}/s`];
    return [`${countWrites(number, this.#story, isWhole)} arrived`, `${amount} arrived`];
  }

  /** The types of the user's messages that a fault has just dropped on a link. */
  labelDropped(...directions: readonly (readonly [from: NodeId, to: NodeId])[]): readonly string[] {
    const own = directions.flatMap(([from, to]) => this.#carried.get(`${from} ${to}`) ?? []);
    return this.#labelTypes(own.filter(({ isDropped }) => isDropped));
  }

  /** Forms of `2 copy, 1 ack`, with the most frequent type first. Empty without messages. */
  #labelTypes(messages: readonly PassingMessage[]): readonly string[] {
    const types = [...Map.groupBy(messages, (one) => nameType(one, this.#story))]
      .toSorted(([, a], [, b]) => b.length - a.length)
      .map(([type, { length }]) => (length === 1 ? type : `${length} ${type}`));
    const short = types.length > 1 ? [`${types[0]}, ${this.#story.glyphs.more}`] : [];
    return types.length === 0 ? [] : [types.join(', '), ...short, count(messages.length, 'message')];
  }

  /** The newest message that has brought a write of this step along the link. */
  findLastCarried(from: NodeId, to: NodeId): PassingMessage | undefined {
    return this.#spanMs === null ? this.#carried.get(`${from} ${to}`)?.at(-1) : undefined;
  }

  /** False if the poll has forgotten waiting messages, or if it has skipped records since the fault of the link began. */
  #knowsAllWaiting(from: NodeId, to: NodeId): boolean {
    const { snapshot, wires } = this.#story;
    const ids = [...wires.cutBy(from, to), ...wires.slowedBy(from, to)];
    const faults = snapshot.faults.filter(({ id }) => ids.includes(id));
    const sinceMs = faults.length === 0 ? 0 : Math.min(...faults.map((one) => one.sinceMs));
    return this.#fullLinks?.has(`${from} ${to}`) !== true && snapshot.tMs - sinceMs <= this.#knownMs;
  }

  /**
   * The index at which the log in the box of a node ends. A poll reads the messages after the snapshot, so under load
   * they have later entries too, which a link must not count. Infinity if the box leaves out entries that the node has.
   */
  #findLastDrawn(id: NodeId): number {
    const { kind, snapshot, nodes, shards } = this.#story;
    const isLate =
      appliesLate(snapshot, id) || kind.descriptor.fields.picture.defersApplying?.(snapshot.options);
    if (!kind.rules.hasCommonLog || shards.length > 1 || isLate) return Infinity;
    return nodes.find((one) => one.id === id)?.sketch.log?.length ?? Infinity;
  }

  /** A sender repeats writes that get no answer, and each counts once. */
  #listDistinct(from: NodeId, to: NodeId): readonly Traveller[] {
    const listed = new Set<string>();
    return (this.#travellers.get(`${from} ${to}`) ?? []).flatMap((one) => {
      const { writes, shard, count: total } = one.message;
      const fresh = writes.filter((write) => !listed.has(identifyWrite(write, shard)));
      for (const write of writes) listed.add(identifyWrite(write, shard));
      if (fresh.length === writes.length) return [one];
      return fresh.length === 0
        ? []
        : [
            {
              ...one,
              message: { ...one.message, writes: fresh, count: total - writes.length + fresh.length },
            },
          ];
    });
  }

  /** `isWhole`: the number is known by other means. */
  #labelAll(all: readonly Traveller[], isWhole = false, lastIndex = Infinity): readonly string[] {
    const messages = all.map(({ message }) => message);
    if (messages[0]!.class === 'custom') return this.#labelTypes(messages);
    const [total, { from, to }] = [countDistinctWrites(messages, lastIndex), messages[0]!];
    if (total > maxTokens && !isWhole && !this.#knowsAllWaiting(from, to))
      return [countWrites(total, this.#story, false), `${total}+`];
    return labelWrites(
      messages.flatMap(({ writes }) => writes.filter(({ mark }) => (mark?.[1] ?? 0) <= lastIndex)),
      total,
      this.#story,
    );
  }

  /** What waits behind a fault by other means than messages: the bytes in the proxy, or the entries that a follower lacks. */
  #measureBacklog(from: StoryNode, to: StoryNode): { readonly amount: number; readonly unit: string } | null {
    const { kind, snapshot, wires, shards } = this.#story;
    const behind = to.view.behind ?? 0;
    if (behind === 0 || this.isMoment) return null;
    const isLate = appliesLate(snapshot, to.id);
    const { log, follows } = to.sketch;
    // A follower that has given its link up names no leader.
    const isFollower = kind.rules.hasCommonLog && !to.leads && (follows ?? from.id) === from.id;
    if (wires.cutBy(from.id, to.id).length > 0 && isFollower && from.leads && !from.state.isReplaced)
      return log === undefined || log.isForked || isLate || shards.length > 1
        ? null
        : { amount: behind, unit: log.unit };
    // The bytes of frames would also count heartbeats.
    if (kind.engine.sendsFrames) return null;
    const held = (a: NodeId, b: NodeId, way: 'forward' | 'back'): number =>
      snapshot.links.find((one) => one.from === a && one.to === b)?.held[way] ?? 0;
    const amount = held(from.id, to.id, 'forward') + held(to.id, from.id, 'back');
    return amount > 0 && (follows ?? from.id) === from.id ? { amount, unit: 'byte' } : null;
  }
}
