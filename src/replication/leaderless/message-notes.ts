/**
 * Describes the messages between leaderless nodes for diagrams, in two steps. While the cluster runs, `takeNote` reduces a
 * message to a compact array for the recording. Later, `explainNote` turns that note into a label:
 *
 *     message                          note                                label
 *     fetch the key cart               [id, 'cart']                        cart
 *     fetched: two siblings            [id, ['eggs', 'ham']]               eggs, ham
 *     hint for n2 with a version       [id, 'for n2', [the version]]       the write, and "(for n2)"
 */
import { count } from '../../lib/text.ts';
import { diskOfActor } from '../causality/actor.ts';
import type { MessageClass } from '../messages/message-class.ts';
import {
  describeKeyWrite,
  fewWrites,
  type MessageGist,
  type MessageMeaning,
  type MessageNote,
  type MessageNotes,
} from '../messages/message-notes.ts';
import { nodeOfDisk, type NodeId } from '../node-id.ts';
import { formatPosition } from '../log/position.ts';
import type { Message } from '../protocol.ts';
import { positionOfDot } from '../causality/version-vector.ts';
import { isBundle, unbundle, type Bundle } from './bundles.ts';
import type { LeaderlessMessage } from './message.ts';
import type { KeyVersions, Sibling } from './siblings.ts';

type VersionNote = readonly [key: string, value: string | null, actor: number, counter: number];
/** `words` is the key for `fetch` and `forward`, the values for `fetched`, and else a label. Only bundles have `bundled`. */
type Note = readonly [
  id?: string,
  words?: string | readonly string[],
  versions?: readonly VersionNote[],
  bundled?: readonly Note[],
];

/** Recordings store these words, and `explainNote` knows a note by them. So they belong to the format, and cannot change. */
const noValue = 'no value';
const tombstone = 'deleted';
const readRepair = 'read repair';
const hintPrefix = 'for ';

export const leaderlessNotes: MessageNotes = { take: takeNote, explain: explainNote };

function takeNote(given: Message, from: NodeId): Note {
  if (isBundle(given)) return noteBundle(given, from);
  const message = given as LeaderlessMessage;
  switch (message.class) {
    case 'store':
      return message.for === 'read-repair'
        ? [message.id, readRepair, noteRows([[message.key, message.versions]])]
        : [message.id, '', noteSendersWrite(message.key, message.versions, from)];
    case 'hint':
      return [message.id, hintPrefix + message.home, noteSendersWrite(message.key, message.versions, from)];
    case 'handoff':
      return [message.id, '', noteRows(message.rows)];
    case 'stored':
      return [message.id];
    case 'fetch':
      return [message.id, message.key];
    case 'fetched':
      return [message.id, describeValues(message.versions.siblings)];
    case 'forward': {
      const { op } = message.request;
      if ('key' in op) return [message.id, op.key];
      return [message.id, 'keys' in op ? (op.keys[0] ?? '') : ''];
    }
    case 'forwarded':
      return [message.id, message.outcome.type];
    case 'repair':
      return [message.id, `compares ${message.question.about}`];
    case 'repaired':
      return [message.id, '', message.answer?.about === 'keys' ? noteRows(message.answer.rows) : []];
    default:
      return [];
  }
}

/** Responses in a bundle (which then has no `keys`) are noted by id alone, because a bundle's label shows no values. */
function noteBundle(bundle: Bundle, from: NodeId): Note {
  const { ids, keys } = bundle;
  const notes =
    keys.length === 0
      ? ids.map((id): Note => [id])
      : unbundle(bundle).map((message) => takeNote(message, from));
  return ['', `a bundle of ${ids.length}`, [], notes];
}

function explainNote(messageClass: MessageClass, note: MessageNote): MessageMeaning {
  const [id, parts = '', versions = [], bundled] = note as Note;
  const words = typeof parts === 'string' ? parts : parts.join(', ');
  if (id === undefined) return { text: '' };
  if (bundled !== undefined)
    return { text: words, bundled: bundled.map((inner) => explainNote(messageClass, inner)) };
  if (messageClass === 'fetch' || messageClass === 'forward')
    return { text: words, id, serves: { key: words, isForward: messageClass === 'forward' } };
  if (messageClass === 'fetched' && (parts === noValue || typeof parts !== 'string')) {
    const values = parts === noValue ? [] : parts.filter((value) => value !== tombstone);
    const isDeleted = parts !== noValue && values.length === 0;
    return { text: words, id, gist: { kind: 'answer', values, ...(isDeleted && { isDeleted }) } };
  }
  if (versions.length === 0) return { text: words, id };

  const writes = versions.map(([key, value, actor, counter]) => {
    return { at: formatPosition(positionOfDot({ actor, counter })), key, value };
  });
  const what =
    writes.length === 1
      ? describeKeyWrite(writes[0]!.key, writes[0]!.value)
      : count(writes.length, 'version');
  const gist = findGist(messageClass, words, what);
  return { text: words === '' ? what : `${what} (${words})`, id, writes, ...(gist !== null && { gist }) };
}

/** What kind of repair a message is, for the picture. `home` is the replica that a hint is meant for. */
function findGist(messageClass: MessageClass, words: string, what: string): MessageGist | null {
  if (messageClass === 'hint') return { kind: 'hint', what, home: words.slice(hintPrefix.length) };
  if (messageClass === 'handoff') return { kind: 'hinted handoff', what };
  if (messageClass === 'repaired') return { kind: 'anti-entropy', what };
  return words === readRepair ? { kind: words, what } : null;
}

/** A message carries all versions of its key. The note has only the write that caused it: the sender's last version. */
function noteSendersWrite(key: string, { siblings }: KeyVersions, from: NodeId): readonly VersionNote[] {
  let last: Sibling | null = null;
  for (const version of siblings) {
    if (nodeOfDisk(diskOfActor(version.actor)) !== from) continue;
    if (last === null || version.actor !== last.actor || version.counter > last.counter) last = version;
  }
  return last === null ? [] : [noteVersion(key, last)];
}

function noteRows(rows: readonly (readonly [string, KeyVersions])[]): readonly VersionNote[] {
  return rows.flatMap(([key, { siblings }]) => siblings.map((version) => noteVersion(key, version)));
}

function noteVersion(key: string, { value, actor, counter }: Sibling): VersionNote {
  return [key, value, actor, counter];
}

function describeValues(siblings: readonly Sibling[]): string | readonly string[] {
  if (siblings.length > fewWrites) return `${siblings.length} versions`;
  if (siblings.length === 0) return noValue;
  return siblings.map(({ value }) => value ?? tombstone);
}
