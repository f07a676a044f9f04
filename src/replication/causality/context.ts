/**
 * A *context* names the versions of a key that a client has read, as a version vector in text. The client sends it back
 * with its next write, which then replaces exactly these versions. Versions that it has not seen stay, as siblings.
 *
 * Example: `3fa2c01d9e/n1:5,n2:7` covers the first 5 writes of n1 and the first 7 of n2. The part before the slash names
 * the key and the cluster, because a context of another key or cluster would hide later writes.
 */
import { hash48 } from '../../lib/hash.ts';
import { parseActor, type ActorId } from './actor.ts';
import { parseRevisionContext, shortenRevision } from './revisions.ts';
import { formatCounters, includesClock, joinClocks, type VersionVector } from './version-vector.ts';

/** The knowledge of a client about one key. */
export interface KeyContext {
  /** Letters and digits that differ from cluster to cluster. */
  readonly clusterId: string;
  /** The versions that the client has seen. Its next write replaces them. */
  readonly seen: VersionVector;
  /**
   * The key's version vector after the client's deletion, if concurrent values survived that deletion. It is kept apart
   * from `seen`, because the client has not read those values and must not replace them. The client's later reads must
   * still cover it, or they could show the deleted value again.
   */
  readonly hidden: VersionVector;
}

const keyTagLength = 4;

/** `TAG/SEEN`, or `TAG/SEEN/HIDDEN` if there are hidden versions. An empty vector is `-`. */
export function formatContext(key: string, { clusterId, seen, hidden }: KeyContext): string {
  const more = includesClock(seen, hidden) ? '' : `/${formatClock(hidden)}`;
  return `${tagOfKey(key)}${clusterId}/${formatClock(seen)}${more}`;
}

/** Null if `text` is not a context of this key. */
export function parseContext(key: string, text: string): KeyContext | null {
  const [tag = '', first = '', second = '-', ...more] = text.split('/');
  const seen = parseClock(first);
  const hidden = parseClock(second);
  if (!tag.startsWith(tagOfKey(key)) || seen === null || hidden === null || more.length > 0) return null;
  return { clusterId: tag.slice(keyTagLength), seen, hidden };
}

function formatClock(clock: VersionVector): string {
  return formatCounters(clock) || '-';
}

/** Null if `text` is no vector such as `n1:5,n2:7`, or `-`. */
export function parseClock(text: string): VersionVector | null {
  if (text === '-') return [];
  const counters = new Map<ActorId, number>();
  for (const dot of text.split(',')) {
    const match = /^([^:]+):([1-9]\d{0,14})$/.exec(dot);
    if (match === null) return null;
    const actor = parseActor(match[1]!);
    // A vector has each actor once.
    if (actor === null || counters.has(actor)) return null;
    counters.set(actor, Number(match[2]));
  }
  return [...counters].toSorted(([a], [b]) => a - b);
}

function tagOfKey(key: string): string {
  return (hash48(key) & 0xffff).toString(16).padStart(keyTagLength, '0');
}

/** The versions that a context covers, for people: `n1:5, n2:7`. A database server's context names revisions instead. */
export function namedVersions(key: string, text: string): string | null {
  const revisions = parseRevisionContext(text);
  if (revisions !== null) return revisions.map(shortenRevision).join(', ') || '-';
  const context = parseContext(key, text);
  return context === null ? null : formatClock(context.seen).replaceAll(',', ', ');
}

/**
 * The context that covers both contexts of this key. Revisions do not say which of them replace others, so of two lists of
 * revisions, `b` alone counts.
 */
export function joinContexts(key: string, a: string, b: string): string {
  const first = parseContext(key, a);
  const second = parseContext(key, b);
  if (first === null || second === null) return first === null ? b : a;
  const hidden = joinClocks(first.hidden, second.hidden);
  return formatContext(key, { ...second, seen: joinClocks(first.seen, second.seen), hidden });
}

/** Whether an answer with `context` shows all versions that `earlier` names, or versions that replaced them. */
export function coversContext(key: string, context: string, earlier: string): boolean {
  const { seen = [], hidden = [] } = parseContext(key, earlier) ?? {};
  return includesClock(parseContext(key, context)?.seen ?? [], joinClocks(seen, hidden));
}
