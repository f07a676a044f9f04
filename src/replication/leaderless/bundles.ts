/**
 * Batches the messages of a busy node. If one turn (one batch of inputs) sends n2 five `store` messages, they travel as one
 * `store` with five ids, five keys and five sets of versions, and n2 unbundles it. A fault hits or spares the whole bundle.
 * No message waits for a later turn.
 */
import { fewWrites } from '../messages/message-notes.ts';
import type { Effect, Message } from '../protocol.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import { estimateSize, largeCharacters } from './large-messages.ts';
import type { LeaderlessMessage, MessageOf, OperationId } from './message.ts';
import type { KeyVersions } from './siblings.ts';

type Bundled = MessageOf<'fetch' | 'fetched' | 'store' | 'stored'>;
type SendEffect = Extract<Effect, { type: 'send' }>;

/** Messages of one class, with a list for each field. A list is empty if the class has no such field. */
export interface Bundle {
  readonly class: Bundled['class'];
  readonly for: MessageOf<'store'>['for'];
  readonly ids: readonly OperationId[];
  readonly keys: readonly string[];
  readonly versions: readonly PackedVersions[];
}

/** Most keys have one version with no optional field. Such a key travels as an array, which halves the JSON time. */
type PackedVersions =
  | KeyVersions
  | readonly [clock: VersionVector, actor: number, counter: number, wall: number, value: string | null];

/** The size at which a bundle is full. It is small, because on a slow link the first message waits for the last. */
const bundleCharacters = 16 * 1024;
/** About the size of an id, a clock and a dot. */
const messageOverhead = 64;

/** The messages for one receiver that may become one bundle. */
interface Group {
  readonly first: SendEffect;
  readonly messages: Bundled[];
  characters: number;
}

/**
 * Replaces the messages that have the same class and receiver by a bundle, at the place of the first. Up to four messages
 * (`fewWrites`) stay apart, so that diagrams show each one.
 */
export function bundleMessages(effects: readonly Effect[]): readonly Effect[] {
  if (effects.length <= fewWrites) return effects;
  const groups: Group[] = [];
  const groupOfEffect = effects.map((effect) => (effect.type === 'send' ? joinGroup(groups, effect) : null));

  const bundled: Effect[] = [];
  effects.forEach((effect, i) => {
    const group = groupOfEffect[i] ?? null;
    if (group === null || group.messages.length <= fewWrites) bundled.push(effect);
    else if (effect === group.first) bundled.push({ ...group.first, message: packBundle(group.messages) });
  });
  return bundled;
}

export function isBundle(message: Message): message is Bundle {
  return 'ids' in message;
}

/** The messages of a bundle, or the message itself. */
export function unbundle(message: Message): readonly LeaderlessMessage[] {
  if (!isBundle(message)) return [message as LeaderlessMessage];
  const { ids, keys, versions, for: incarnation } = message;
  switch (message.class) {
    case 'fetch':
      return ids.map((id, i) => ({ class: 'fetch', id, key: keys[i]! }));
    case 'fetched':
      return ids.map((id, i) => ({ class: 'fetched', id, versions: unpackVersions(versions[i]!) }));
    case 'store':
      return ids.map((id, i) => ({
        class: 'store',
        id,
        for: incarnation,
        key: keys[i]!,
        versions: unpackVersions(versions[i]!),
      }));
    default:
      return ids.map((id) => ({ class: 'stored', id }));
  }
}

/** Adds a message to its group, and returns that group. Null: the message travels alone, as large values do. */
function joinGroup(groups: Group[], effect: SendEffect): Group | null {
  const message = effect.message as LeaderlessMessage;
  if (!canBundle(message)) return null;
  const characters = messageOverhead + estimateSize(message) + ('key' in message ? message.key.length : 0);
  if (characters >= largeCharacters) return null;

  let group = groups.findLast(
    ({ first, messages }) => first.to === effect.to && messages[0]!.class === message.class,
  );
  if (group === undefined || !canAdd(group, message)) {
    group = { first: effect, messages: [], characters: 0 };
    groups.push(group);
  }
  group.messages.push(message);
  group.characters += characters;
  return group;
}

function canAdd({ characters, messages }: Group, message: Bundled): boolean {
  return characters < bundleCharacters && incarnationIn(messages[0]!) === incarnationIn(message);
}

/** A read repair stays apart, because diagrams give it a label. */
function canBundle(message: LeaderlessMessage): message is Bundled {
  if (message.class === 'fetch') return message.hints === undefined;
  if (message.class === 'store') return message.for !== 'read-repair';
  return message.class === 'fetched' || message.class === 'stored';
}

/** The process of the receiver that a `store` is meant for. A bundle names only one. */
function incarnationIn(message: Bundled): Bundle['for'] {
  return message.class === 'store' ? message.for : null;
}

function packBundle(messages: readonly Bundled[]): Bundle {
  const keys: string[] = [];
  const versions: PackedVersions[] = [];
  for (const message of messages) {
    if ('key' in message) keys.push(message.key);
    if ('versions' in message) versions.push(packVersions(message.versions));
  }
  const first = messages[0]!;
  return { class: first.class, for: incarnationIn(first), ids: messages.map(({ id }) => id), keys, versions };
}

function packVersions(versions: KeyVersions): PackedVersions {
  const { clock, siblings, floor } = versions;
  if (siblings.length !== 1 || floor !== undefined) return versions;
  const hasOptionalFields = Object.keys(siblings[0]!).length > 4;
  if (hasOptionalFields) return versions;
  const { actor, counter, wall, value } = siblings[0]!;
  return [clock, actor, counter, wall, value];
}

/** The fields have the order in which a write sets them, because digests compare the JSON. */
function unpackVersions(packed: PackedVersions): KeyVersions {
  if ('clock' in packed) return packed;
  const [clock, actor, counter, wall, value] = packed;
  return { clock, siblings: [{ actor, counter, wall, value }] };
}
