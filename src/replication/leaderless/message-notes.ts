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
/** `words` is a key for `fetch` and `forward`, and else a text for people, or the parts of one. */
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
const beforeHome = 'for ';

export const leaderlessNotes: MessageNotes = { take: takeNote, explain: explainNote };

function takeNote(given: Message, from: NodeId): Note {
  if (isBundle(given)) return noteBundle(given, from);
  const message = given as LeaderlessMessage;
  switch (message.class) {
    case 'store':
      return message.for === 'read-repair'
        ? [message.id, readRepair, noteRows([[message.key, message.versions]])]
        : [message.id, '', noteOwnWrite(message.key, message.versions, from)];
    case 'hint':
      return [message.id, beforeHome + message.home, noteOwnWrite(message.key, message.versions, from)];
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
      return [message.id, 'key' in op ? op.key : ('keys' in op && op.keys[0]) || ''];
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

/** An answer needs only its id, because the text of a bundle shows no values. */
function noteBundle(bundle: Bundle, from: NodeId): Note {
  const { ids, keys } = bundle;
  const notes =
    keys.length === 0 ? ids.map((id): Note => [id]) : unbundle(bundle).map((one) => takeNote(one, from));
  return ['', `a bundle of ${ids.length}`, [], notes];
}

function explainNote(messageClass: MessageClass, note: MessageNote): MessageMeaning {
  const [id, parts = '', versions = [], bundled] = note as Note;
  const words = typeof parts === 'string' ? parts : parts.join(', ');
  if (id === undefined) return { text: '' };
  if (bundled !== undefined)
    return { text: words, bundled: bundled.map((one) => explainNote(messageClass, one)) };
  if (messageClass === 'fetch' || messageClass === 'forward')
    return { text: words, id, serves: { key: words, isForward: messageClass === 'forward' } };
  if (messageClass === 'fetched' && (parts === noValue || typeof parts !== 'string')) {
    const values = parts === noValue ? [] : parts.filter((one) => one !== tombstone);
    return {
      text: words,
      id,
      gist: { kind: 'answer', values, ...(parts !== noValue && values.length === 0 && { isDeleted: true }) },
    };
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

function findGist(messageClass: MessageClass, words: string, what: string): MessageGist | null {
  if (messageClass === 'hint') return { kind: 'hint', what, home: words.slice(beforeHome.length) };
  if (messageClass === 'handoff') return { kind: 'hinted handoff', what };
  if (messageClass === 'repaired') return { kind: 'anti-entropy', what };
  return words === readRepair ? { kind: words, what } : null;
}

/** The message has all versions of the key, but its reason is the last version that the sender has made. */
function noteOwnWrite(key: string, { siblings }: KeyVersions, from: NodeId): readonly VersionNote[] {
  let own: Sibling | null = null;
  for (const one of siblings) {
    if (nodeOfDisk(diskOfActor(one.actor)) !== from) continue;
    if (own === null || one.actor !== own.actor || one.counter > own.counter) own = one;
  }
  return own === null ? [] : [noteVersion(key, own)];
}

function noteRows(rows: readonly (readonly [string, KeyVersions])[]): readonly VersionNote[] {
  return rows.flatMap(([key, { siblings }]) => siblings.map((one) => noteVersion(key, one)));
}

function noteVersion(key: string, { value, actor, counter }: Sibling): VersionNote {
  return [key, value, actor, counter];
}

function describeValues(siblings: readonly Sibling[]): string | readonly string[] {
  if (siblings.length > fewWrites) return `${siblings.length} versions`;
  if (siblings.length === 0) return noValue;
  return siblings.map(({ value }) => value ?? tombstone);
}
