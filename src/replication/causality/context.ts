import { hash48 } from '../../lib/hash.ts';
import { parseActor } from './actor.ts';
import { parseRevisionContext, shortenRevision } from './revisions.ts';
import { formatCounters, includesClock, joinClocks, type VersionVector } from './version-vector.ts';

/** The knowledge of a client about one key. */
export interface KeyContext {
  /** See `Boot.clusterId`. */
  readonly clusterId: string;
  /** The versions that the client has seen. Its next write replaces them. */
  readonly seen: VersionVector;
  /**
   * The clock of the key after a deletion that left other values. The client has not seen these, so it must not replace
   * them. But a read that lacks this clock may show the client a value that it has deleted.
   */
  readonly hidden: VersionVector;
}

const keyTagLength = 4;

/**
 * A context as text that a client sends back with its next write: `3fa2c01d9e/n1:5,n2:7`, with `-` for no versions, and with
 * a third part for hidden ones. The first part names the key and the cluster, because a context of others would hide later
 * writes.
 */
export function formatContext(key: string, { clusterId, seen, hidden }: KeyContext): string {
  const more = includesClock(seen, hidden) ? '' : `/${formatClock(hidden)}`;
  return `${tagOfKey(key)}${clusterId}/${formatClock(seen)}${more}`;
}

/** Null if `text` is not a context of this key. */
export function parseContext(key: string, text: string): KeyContext | null {
  const [tag = '', first = '', second = '-', ...more] = text.split('/');
  const [seen, hidden] = [parseClock(first), parseClock(second)];
  if (!tag.startsWith(tagOfKey(key)) || seen === null || hidden === null || more.length > 0) return null;
  return { clusterId: tag.slice(keyTagLength), seen, hidden };
}

function formatClock(clock: VersionVector): string {
  return formatCounters(clock) || '-';
}

/** Null if `text` is no vector such as `n1:5,n2:7`, or `-`. */
export function parseClock(text: string): VersionVector | null {
  if (text === '-') return [];
  const clock = text.split(',').map((dot) => {
    const match = /^([^:]+):([1-9]\d{0,14})$/.exec(dot);
    const actor = match === null ? null : parseActor(match[1]!);
    return actor === null ? null : ([actor, Number(match![2])] as const);
  });
  const known = clock.filter((dot) => dot !== null);
  // A vector has each actor once.
  return new Map(known).size === clock.length ? known.toSorted(([a], [b]) => a - b) : null;
}

function tagOfKey(key: string): string {
  return (hash48(key) & 0xffff).toString(16).padStart(keyTagLength, '0');
}

/**
 * The versions that a context covers, for people: `n1:5, n2:7` are the first 5 writes of n1 and the first 7 of n2. The
 * context of a server names its revisions.
 */
export function namedVersions(key: string, text: string): string | null {
  const revisions = parseRevisionContext(text);
  if (revisions !== null) return revisions.map(shortenRevision).join(', ') || '-';
  const context = parseContext(key, text);
  return context === null ? null : formatClock(context.seen).replaceAll(',', ', ');
}

/** Both are contexts of this key. Revisions do not say which of them replace others, so there `b` alone counts. */
export function joinContexts(key: string, a: string, b: string): string {
  const [one, other] = [parseContext(key, a), parseContext(key, b)];
  if (one === null || other === null) return one === null ? b : a;
  const hidden = joinClocks(one.hidden, other.hidden);
  return formatContext(key, { ...other, seen: joinClocks(one.seen, other.seen), hidden });
}

/** Whether an answer with `context` shows all versions that `earlier` names, or versions that replaced them. */
export function coversContext(key: string, context: string, earlier: string): boolean {
  const { seen = [], hidden = [] } = parseContext(key, earlier) ?? {};
  return includesClock(parseContext(key, context)?.seen ?? [], joinClocks(seen, hidden));
}
