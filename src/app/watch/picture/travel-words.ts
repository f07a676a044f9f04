import type { PassingMessage } from '../../../cluster/recording/traffic.ts';
import { beginSentence, count, joinWithAnd } from '../../../lib/text.ts';
import { messageJobs, rejections } from '../../../model/message-words.ts';
import type { CarriedWrite } from '../../../replication/messages/message-notes.ts';
import { compareNodes, type NodeId } from '../../../replication/node-id.ts';
import { findWritten, listTexts } from '../observe/anomalies.ts';
import type { BeatSummary } from '../observe/motion/beats.ts';
import type { Happening } from '../observe/motion/happenings.ts';
import type { ClusterChange } from '../observe/motion/cluster-timeline.ts';
import { isUp } from '../observe/motion/under-way.ts';
import type { SeenOperation } from '../observe/observation.ts';
import type { PictureMoment } from '../slow-motion.ts';
import { describeFault, describeFaultEnd } from '../../../faults/fault-words.ts';
import { nameNodes, nameSeenKey, nameSeenWrite, nameWho, quoteSeen } from './remarks/phrases.ts';
import type { PictureStory } from './story.ts';
import { showSiblings, showText, describeErrorCode } from './words.ts';

/** Forms of the words for a message on its link, the longest first. */
export function labelMessage(message: PassingMessage, story: PictureStory): readonly string[] {
  const { gist, text, writes, serves, class: name } = message;
  if (gist?.kind === 'answer' && gist.isDeleted) return ['deleted'];
  if (gist?.kind === 'answer') return [20, 8].map((width) => showSiblings(gist.values, width, story));
  if (serves !== undefined && name === 'fetch') return [`${showText(serves.key, 16, story)}?`, 'read'];
  if (name === 'custom') return [showText(text, 40, story), nameType(message, story)];
  if (message.count === 0) return [messageJobs[name]?.[0] ?? showText(text || name, 16, story)];
  const forms = labelWrites(writes, message.count, story);
  return gist === undefined
    ? forms
    : [...forms.map((form) => `${gist.kind === 'read repair' ? 'repair' : gist.kind}: ${form}`), ...forms];
}

/** The `type` of a message of the user's program. */
export function nameType({ text }: PassingMessage, story: PictureStory): string {
  return showText(text.split(' ', 1)[0]!, 24, story);
}

/** The values of a few writes, with their keys if the picture has several. Otherwise their number. */
export function labelWrites(
  writes: readonly CarriedWrite[],
  total: number,
  story: PictureStory,
): readonly string[] {
  const isKeyed = writes.every(({ key }) => key !== undefined);
  const number = countWrites(total, story);
  if (!isKeyed || total > Math.min(3, writes.length)) return [number, String(total)];
  const show = ({ key, value }: CarriedWrite, width: number): string =>
    value === undefined
      ? showText(key!, width, story)
      : value === null
        ? `del ${showText(key!, width, story)}`
        : showSiblings([value], width, story);
  const withKey = (one: CarriedWrite): string =>
    (one.value == null ? '' : `${showText(one.key!, 16, story)}=`) + show(one, 20);
  return [
    ...(story.keys.length > 1 ? [writes.map(withKey).join(', ')] : []),
    writes.map((one) => show(one, 20)).join(', '),
    ...(total === 1 ? [show(writes[0]!, 8), show(writes[0]!, 4)] : [number, String(total)]),
  ];
}

/** With a common log, every count on a link is one of entries, because an entry can be SQL, or no write at all. */
export function countWrites(total: number, { kind }: PictureStory, isWhole = true): string {
  const text = count(total, kind.rules.hasCommonLog ? 'entry' : 'write');
  return isWhole ? text : text.replace(' ', '+ ');
}

/** The sentence below a frame of slow motion. */
export function describeMoment(
  { happenings, summary, isOnlyCopy }: PictureMoment,
  story: PictureStory,
): string {
  if (summary !== undefined) return describeSummary(summary, story);
  const one = happenings[0]!;
  switch (one.kind) {
    case 'request':
      return `${beginWith(nameWho(one.command, story), one.command)} sends ${nameRequest(one.command, story)}${one.command.answer!.node === null ? '' : ` to ${one.command.answer!.node}`}.`;
    case 'try':
      return `${one.answer.node} refuses ${nameRequest(one.command, story)} (${describeErrorCode(one.answer.refusal!, story.kind)}), so the client tries another node.`;
    case 'store':
      return describeStore(one.node, one.write, story);
    case 'answer':
      return describeReply(one.command, isOnlyCopy, story);
    case 'change':
      return describeChanges(one.changes, story);
    case 'timeout':
      return describeTimeout(one.node, story);
    case 'rewind':
      return `${one.node} deletes its ${count(one.oldEnd.index - one.newEnd.index, 'entry')} that the leader lacks.`;
    default:
      return describeMessages(
        happenings.filter((other) => 'message' in other),
        story,
      );
  }
}

function describeSummary(summary: BeatSummary, story: PictureStory): string {
  if (summary.kind === 'repeat') {
    const writes = summary.commands.map((one) => nameSeenWrite(one, story));
    return `The same happens to ${writes.length > 3 ? `${writes.length} more writes` : joinWithAnd(writes)}.`;
  }
  const { leader, isElected } = summary;
  if (!summary.hasTimedOut) return `${leader} is now a leader.`;
  return `${leader} hears no leader, and ${isElected ? 'wins an election' : 'takes over'}.`;
}

function describeStore(node: NodeId, write: CarriedWrite, story: PictureStory): string {
  const [written, other] = [nameCarried([write], 1, story), findOtherValues(node, write, story)];
  if (other !== null)
    return `${node} compares ${written} with its own value, and then has ${quoteSeen(other, story)}.`;
  return `${node} stores ${written}${story.kind.rules.hasCommonLog ? ' in its log' : ''}.`;
}

/** The values in the box of a node, if a write has lost against them or was merged into them. */
function findOtherValues(
  node: NodeId,
  { key, value }: Pick<CarriedWrite, 'key' | 'value'>,
  { keys, kind }: PictureStory,
): readonly string[] | null {
  const copy = keys.find((one) => one.key === key)?.copies[node];
  const isOther =
    copy?.state === 'stored' && value != null && copy.values.length > 0 && !copy.values.includes(value);
  return isOther && !kind.rules.hasCommonLog ? copy.values : null;
}

/** A client's name keeps its letters. */
function beginWith(name: string, { client }: SeenOperation): string {
  return client === null ? beginSentence(name) : name;
}

function nameRequest(command: SeenOperation, story: PictureStory): string {
  const key = nameSeenKey(command, story);
  if (command.f === 'read') return `a read of ${key}`;
  // The value that an increment leaves is its answer, and was not sent.
  const value = command.f === 'incr' ? undefined : findWritten(command);
  return value == null
    ? `a ${value === null ? 'deletion' : 'change'} of ${key}`
    : `${quoteSeen([value], story)} for ${key}`;
}

function describeReply(command: SeenOperation, isOnlyCopy: boolean, story: PictureStory): string {
  const { outcome, node, value, error, result } = command.answer!;
  const who = nameWho(command, story);
  const why = error === null ? '' : ` (${describeErrorCode(error, story.kind)})`;
  if (outcome === 'info')
    return `${beginWith(who, command)} does not learn whether the write has happened${why}.`;
  if (outcome === 'fail' || node === null) {
    const request = nameRequest(command, story);
    const deed = request.startsWith('a ') ? request.slice('a '.length) : `write of ${request}`;
    return `${beginWith(who, command)}'s ${deed} fails${why}.`;
  }
  if (command.f === 'read')
    return `${node} answers ${who}'s read of ${nameSeenKey(command, story)}: ${quoteSeen(listTexts(value), story)}.`;
  return `${node} answers ${quoteSeen([result ?? 'ok'], story)} to ${who}.${isOnlyCopy && findOtherValues(node, { key: command.key ?? undefined, value: findWritten(command) }, story) === null ? ` Only ${node} has the write.` : ''}`;
}

function describeTimeout(node: NodeId, { snapshot }: PictureStory): string {
  const setting = snapshot.options['election-timeout'];
  return `${node} hears no leader, and its election timeout${setting == null ? '' : ` (${setting})`} expires.`;
}

function describeChanges(changes: readonly ClusterChange[], story: PictureStory): string {
  const ids = story.snapshot.nodes.map(({ id }) => id);
  const regions = story.snapshot.nodes.flatMap(({ region }) => region ?? []);
  const describeFaults = (wanted: ClusterChange['to'], describe: typeof describeFault): readonly string[] =>
    changes.flatMap(({ fault, to }) =>
      fault !== undefined && to === wanted ? describe(showText(fault.text, 80, story), ids, regions) : [],
    );
  const begun = describeFaults('on', describeFault);
  // "The partition ends" would also fit a partition that replaces the old one, so only the new state is told.
  const ambiguous = describeFaults('on', describeFaultEnd);
  const ended = [...new Set(describeFaults('off', describeFaultEnd))].filter(
    (end) => !ambiguous.includes(end),
  );
  const nodes = changes
    .filter(({ fault }) => fault === undefined)
    .map(
      ({ subject, to, status }) =>
        `${subject} is ${to === 'off' ? '' : to === 'on' ? 'running, as a ' : 'now a '}${status}.`,
    );
  return [
    ...(ended.length === 0 ? [] : [`${beginSentence(joinWithAnd(ended))}.`]),
    ...(begun.length === 0 ? [] : [`A fault begins: ${joinWithAnd(begun)}.`]),
    ...nodes,
  ].join(' ');
}

/** A healthy link is faster, also on a busy machine. */
const minHeldMs = 300;

type Passing = Extract<Happening, { readonly message: unknown }>;

/** Messages that differ only in their receivers share a clause. */
function describeMessages(all: readonly Passing[], story: PictureStory): string {
  const groups = Map.groupBy(all, ({ message }) => `${message.from} ${describeDeed(message, '', story)}`);
  const { kind } = all[0]!;
  const clauses = [...groups.values()].map((same) => {
    const { message, isLate, isRejected } = same[0]!;
    const to = nameNodes(same.map((one) => one.message.to).toSorted(compareNodes));
    const carried = nameCarried(message.writes, message.count, story);
    if (isRejected === true)
      return `${to} ${same.length === 1 ? 'rejects' : 'reject'} ${carried} from ${message.from}, because its epoch is old`;
    const wasHeld = isLate === true && (message.arrivedMs ?? 0) - message.sentMs >= minHeldMs;
    if (isLate !== true || message.gist !== undefined || message.count === 0)
      return `${wasHeld ? 'a late message: ' : ''}${message.from} ${describeDeed(message, to, story)}`;
    return `${message.from} has sent ${carried}, which ${message.count === 1 ? 'reaches' : 'reach'} ${to} only now`;
  });
  const [noun, is, does] = all.length === 1 ? ['The message', 'is', 'does'] : ['The messages', 'are', 'do'];
  const isCut = all.every((one) => story.wires.cutBy(one.message.from, one.message.to).length > 0);
  const down = all.map(({ message }) => message.to).filter((id) => !isUp(story.snapshot, id));
  const outcome = {
    arrive: '',
    lose:
      down.length === all.length
        ? ` ${nameNodes([...new Set(down)])} ${new Set(down).size === 1 ? 'is' : 'are'} down, so ${noun.toLowerCase()} ${is} lost.`
        : ` ${noun} ${is} lost.`,
    leave: isCut ? ` ${noun} cannot pass the cut.` : ` ${noun} ${does} not arrive yet.`,
  }[kind];
  return `${beginSentence(clauses.join('; '))}.${outcome}`;
}

function describeDeed(message: PassingMessage, to: string, story: PictureStory): string {
  const { gist, text, writes, serves, class: name } = message;
  if (gist?.kind === 'answer')
    return `tells ${to} that it has ${gist.isDeleted ? 'a tombstone' : quoteSeen(gist.values, story)}`;
  if (serves !== undefined && name === 'fetch')
    return `asks ${to} for the stored version of ${showText(serves.key, 24, story)}${isWriting(story) ? ', before it writes' : ''}`;
  if (name === 'reject' && text in rejections) return rejections[text]!.replace('$', to);
  if (name === 'polled') {
    const [own = 0, other = own] = [message.from, message.to].map(
      (node) => story.nodes.find(({ id }) => id === node)?.sketch.log?.length,
    );
    return `answers that it ${text} for ${to}${text === 'would not vote' && other < own ? ', whose log is shorter' : ''}`;
  }
  if (message.count === 0)
    return messageJobs[name]?.[1].replace('$', to) ?? `tells ${to}: ${showText(text || name, 40, story)}`;
  const sent = `sends ${nameCarried(writes, message.count, story)} to ${to}`;
  if (gist === undefined) return sent;
  return gist.kind === 'hint' ? `${sent}, as a hint for ${gist.home}` : `${sent} (${gist.kind})`;
}

function nameCarried(writes: readonly CarriedWrite[], total: number, story: PictureStory): string {
  if (total > 2 || writes.some(({ key }) => key === undefined)) return countWrites(total, story);
  const name = ({ key, value }: CarriedWrite): string =>
    value == null
      ? `a ${value === null ? 'deletion' : 'change'} of ${showText(key!, 24, story)}`
      : quoteSeen([value], story) + (story.keys.length > 1 ? ` for ${showText(key!, 24, story)}` : '');
  return joinWithAnd(writes.map(name));
}

function isWriting({ operations }: PictureStory): boolean {
  return (operations.findLast(({ answer }) => answer === null)?.f ?? 'read') !== 'read';
}
