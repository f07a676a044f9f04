import type { ClientKind } from '../../../../cluster/client/client-rules.ts';
import type { PassingMessage } from '../../../../cluster/recording/traffic.ts';
import type { Snapshot } from '../../../../model/snapshot.ts';
import { messageClasses, type MessageClass } from '../../../../replication/messages/message-class.ts';
import type { NodeId } from '../../../../replication/node-id.ts';

/**
 * When a message without writes is worth showing.
 * - `always`: it serves a command.
 * - `awaited`: it confirms a write, and a client waits meanwhile.
 * - `once`: nodes repeat it until it has an effect, so only the first one on each link counts. A node is told
 *   only once why it is rejected.
 * - `before-vote`: the last answer on each link before an election, and its question.
 * - `after-request`: its job is not known, so it counts from a command on, unless it repeats one on its link.
 * - `news`: it is the first word of a new leader to a node that does not follow it yet.
 */
const showing: Readonly<
  Record<MessageClass, 'always' | 'awaited' | 'once' | 'before-vote' | 'after-request' | 'news' | 'never'>
> = {
  hello: 'never',
  heartbeat: 'news',
  ack: 'awaited',
  subscribe: 'once',
  reject: 'once',
  append: 'never',
  store: 'always',
  stored: 'awaited',
  fetch: 'always',
  fetched: 'always',
  forward: 'always',
  forwarded: 'always',
  poll: 'before-vote',
  polled: 'before-vote',
  'ask-vote': 'once',
  vote: 'once',
  snapshot: 'once',
  'snapshot-ack': 'never',
  hint: 'always',
  handoff: 'always',
  repair: 'never',
  repaired: 'never',
  have: 'awaited',
  changes: 'never',
  probe: 'never',
  state: 'once',
  prepare: 'always',
  prepared: 'always',
  custom: 'after-request',
};

interface TellingTime {
  readonly kind: ClientKind;
  readonly fromMs: number;
  /** Under load, the writes and the messages of commands are too many. */
  readonly isLoaded: boolean;
  /** The times in which a command waited for its answer. */
  readonly waits: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly start: Snapshot;
  readonly end: Snapshot;
}

/** The messages that explain what has happened: all with writes, and those others that the table names. */
export function chooseTelling(
  messages: readonly PassingMessage[],
  time: TellingTime,
): readonly PassingMessage[] {
  const others = messages.filter(({ count, sentMs }) => count === 0 && sentMs > time.fromMs);
  const arrived = others.filter(({ arrivedMs }) => arrivedMs !== null);
  const having = (rule: (typeof showing)[MessageClass]): readonly PassingMessage[] =>
    arrived.filter((one) => showing[one.class] === rule);
  const nameLink = (one: PassingMessage): string => `${one.from} ${one.to} ${one.class}`;
  // The parts of a copy of all data have different texts, and so has a subscription after a rewind.
  const byArrival = having('once').toSorted((a, b) => a.arrivedMs! - b.arrivedMs!);
  const firsts = Map.groupBy(byArrival, (one) => {
    if (one.class === 'reject') return `${one.to} ${one.text}`;
    return nameLink(one) + (messageClasses[one.class].payload || one.class === 'subscribe' ? '' : one.text);
  });
  const repeated = [...firsts.values()].map(([first]) => first!);
  const asked = others.filter(
    (one) => showing[one.class] === 'after-request' && time.waits.some(({ fromMs }) => fromMs < one.sentMs),
  );
  const chosen = new Set([
    ...Map.groupBy(asked, (one) => nameLink(one) + one.text)
      .values()
      .map(([first]) => first!),
    ...others.filter((one) => !time.isLoaded && showing[one.class] === 'always'),
    ...repeated,
    ...listPreVotes(
      having('before-vote'),
      repeated.filter((one) => one.class === 'ask-vote'),
    ),
    ...listAwaited(having('awaited'), messages, time),
    ...listNews(having('news'), repeated, time),
  ]);
  return messages.filter((one) => (one.count > 0 && !time.isLoaded) || chosen.has(one));
}

/** A candidate repeats its pre-vote. Only an answer that had arrived can have led to the request for votes. */
function listPreVotes(
  preVotes: readonly PassingMessage[],
  voteRequests: readonly PassingMessage[],
): readonly PassingMessage[] {
  return voteRequests.flatMap(({ sentMs, shard }) => {
    const own = preVotes.filter((one) => one.shard === shard && one.arrivedMs! <= sentMs);
    const answers = new Map(
      own.filter((one) => one.class === 'polled').map((one) => [`${one.from} ${one.to}`, one]),
    );
    return [...answers.values()].flatMap((answer) => {
      const question = own.findLast(
        ({ from, to, arrivedMs, class: name }) =>
          name === 'poll' && from === answer.to && to === answer.from && arrivedMs! <= answer.sentMs,
      );
      return question === undefined ? [answer] : [question, answer];
    });
  });
}

/** A follower also acknowledges heartbeats, so only the first acknowledgement that covers a write counts. */
function listAwaited(
  confirmations: readonly PassingMessage[],
  all: readonly PassingMessage[],
  { waits }: TellingTime,
): readonly PassingMessage[] {
  return waits.flatMap(({ fromMs, toMs }) => {
    const during = confirmations.filter(({ sentMs, arrivedMs }) => sentMs > fromMs && arrivedMs! < toMs);
    const copies = all.filter(({ count, sentMs }) => count > 0 && sentMs > fromMs && sentMs < toMs);
    return copies.flatMap(({ from, to, shard, writes, arrivedMs }) => {
      const [sequence, index = Infinity] = writes.at(-1)!.mark ?? [];
      const answers = during.filter(
        (one) =>
          one.from === to && one.to === from && one.shard === shard && one.sentMs >= (arrivedMs ?? Infinity),
      );
      return (
        answers.find(
          ({ confirms }) => confirms?.some((mark) => mark[0] === sequence && mark[1] >= index) ?? true,
        ) ?? []
      );
    });
  });
}

function listNews(
  heartbeats: readonly PassingMessage[],
  others: readonly PassingMessage[],
  { kind, start, end }: TellingTime,
): readonly PassingMessage[] {
  const findLeader = ({ nodes, options }: Snapshot, id: NodeId): NodeId | null => {
    const view = nodes.find((one) => one.id === id);
    return view?.role == null
      ? null
      : (kind.descriptor.fields.picture.sketch({ ...view }, options).follows ?? null);
  };
  return end.nodes.flatMap(({ id }) => {
    const leader = findLeader(end, id);
    if (leader === null || leader === (findLeader(start, id) ?? start.health.shards[0]!.writers[0]))
      return [];
    const { sentMs = Infinity } =
      others.find((one) => one.class === 'subscribe' && one.from === id && one.to === leader) ?? {};
    return heartbeats.find((one) => one.from === leader && one.to === id && one.arrivedMs! <= sentMs) ?? [];
  });
}
