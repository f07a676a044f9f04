/**
 * The log positions that a session has seen, and their JSON form, the session token (`replab token export`, `--token`).
 *
 * A position such as `1@n1/7` is entry 7, written in the epoch `1@n1`. Within an epoch, the last position implies the earlier
 * ones. Across epochs it does not: a failover to `2@n2` may have lost `1@n1/7`. So a session that has seen `1@n1/7` and
 * `2@n2/9` keeps both, until a node has confirmed that its log contains both. From then on, `2@n2/9` stands for both.
 */
import * as v from 'valibot';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { joinContexts, namedVersions } from '../../../replication/causality/context.ts';
import {
  formatPosition,
  parsePosition,
  sameEpoch,
  samePosition,
  type Position,
} from '../../../replication/log/position.ts';
import { furthest, isShardName, withSeen, type ShardPositions } from '../../../replication/log/token.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { Guarantee } from './guarantees.ts';
import { jsonRecord } from '../../control/json-schemas.ts';

/** Written and read positions are separate, because each guarantee is about one of the two sets. */
export interface SessionToken {
  readonly schema: 'replab.token/1';
  readonly cluster: string;
  readonly mode: string;
  /** The incarnation of the data that these positions belong to. A `reset` or an `up` with fresh data begins a new one. */
  readonly life?: string;
  readonly shards: Readonly<Record<string, ShardToken>>;
  /** In a mode without a log: for each key, the versions that the session has read. */
  readonly contexts?: Readonly<Record<string, string>>;
}

/** A token that replab has made. Tokens of release 0.1.0, and those that programs build, may lack `life`. */
export interface IssuedToken extends SessionToken {
  readonly life: string;
}

export interface ShardToken {
  readonly wrote: readonly string[];
  readonly read: readonly string[];
}

/** The positions of a token in parsed form. */
export interface SeenPositions {
  readonly wrote: ShardPositions;
  readonly read: ShardPositions;
}

/**
 * For each key, the versions that a session has read, in the text form that nodes use. The next write of the key
 * carries this text and replaces these versions.
 */
export type Contexts = ReadonlyMap<string, string>;

/** The cluster that a token belongs to. */
export type TokenCluster = Pick<ClusterConnection, 'name' | 'spec' | 'incarnation' | 'unnamedIncarnation'>;

export const nothingSeen: SeenPositions = { wrote: {}, read: {} };

export type SeenKind = keyof SeenPositions;

/** For each guarantee: which operation must come after which of the seen positions. */
const needs: Readonly<Record<Guarantee, { readonly operation: 'read' | 'write'; readonly after: SeenKind }>> =
  {
    'read-your-writes': { operation: 'read', after: 'wrote' },
    'monotonic-reads': { operation: 'read', after: 'read' },
    'monotonic-writes': { operation: 'write', after: 'wrote' },
    'writes-follow-reads': { operation: 'write', after: 'read' },
  };

/** The kinds of seen positions that a read, or a write, must come after. */
export function kindsFor(of: 'read' | 'write', guarantees: readonly Guarantee[]): readonly SeenKind[] {
  return guarantees.filter((name) => needs[name].operation === of).map((name) => needs[name].after);
}

/**
 * The positions that a log must contain. They belong to the shard that is asked, because its log does not contain the
 * writes of other shards.
 */
export function positionsOf(
  seen: SeenPositions,
  kinds: readonly SeenKind[],
  shard: string,
): readonly Position[] {
  return kinds.flatMap((kind) => seen[kind][shard] ?? []).reduce(withSeen, [] as readonly Position[]);
}

export interface AnswerAt {
  readonly shard: string;
  readonly at: Position;
  /**
   * The positions that the log was asked to contain. Positions that other operations of the session have added since
   * then are not among them.
   */
  readonly after: readonly Position[];
}

/** Adds the position `at` of a response to the set `addTo`. The node has checked the positions of `checkedKinds`. */
export function afterAnswer(
  seen: SeenPositions,
  checkedKinds: readonly SeenKind[],
  addTo: SeenKind,
  { shard, at, after }: AnswerAt,
): SeenPositions {
  const isInNodeLog = (position: Position): boolean =>
    [...after, at].some((confirmed) => samePosition(confirmed, position));
  const update = (kind: SeenKind): readonly Position[] => {
    const before = seen[kind][shard] ?? [];
    const positions = kind === addTo ? withSeen(before, at) : before;
    if (!checkedKinds.includes(kind)) return positions;

    // Among the positions that one log contains, the furthest implies the others.
    const unconfirmed = positions.filter((position) => !isInNodeLog(position));
    return [...unconfirmed, ...furthest(positions.filter(isInNodeLog))];
  };
  return {
    wrote: { ...seen.wrote, [shard]: update('wrote') },
    read: { ...seen.read, [shard]: update('read') },
  };
}

/**
 * Removes the positions that are lost. The log that answered branched off after `forkedAt`, so it lacks all later
 * entries of the epoch of `token`, the position that it has reported as lost.
 */
export function withoutLost(
  seen: SeenPositions,
  shard: string,
  token: Position,
  forkedAt: Position,
): SeenPositions {
  const survives = ({ epoch, index }: Position): boolean =>
    !sameEpoch(epoch, token.epoch) || (sameEpoch(epoch, forkedAt.epoch) && index <= forkedAt.index);
  const without = (shards: ShardPositions): ShardPositions => ({
    ...shards,
    [shard]: (shards[shard] ?? []).filter(survives),
  });
  return { wrote: without(seen.wrote), read: without(seen.read) };
}

/** Joins the positions that two devices have seen. */
export function mergeSeen(a: SeenPositions, b: SeenPositions): SeenPositions {
  return { wrote: mergedShards(a.wrote, b.wrote), read: mergedShards(a.read, b.read) };
}

function mergedShards(a: ShardPositions, b: ShardPositions): ShardPositions {
  const shards = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  return Object.fromEntries(
    shards.map((shard) => [shard, (b[shard] ?? []).reduce(withSeen, a[shard] ?? [])]),
  );
}

/** Joins the contexts of two devices. */
export function mergeContexts(a: Contexts, b: Contexts): Contexts {
  const merged = new Map(a);
  for (const [key, text] of b) {
    const before = a.get(key);
    merged.set(key, before === undefined ? text : joinContexts(key, before, text));
  }
  return merged;
}

/** The JSON form of what a session has seen. `seenIn` and `contextsIn` parse it again. */
export function tokenOf(
  { name, spec, incarnation }: TokenCluster,
  { wrote, read }: SeenPositions,
  contexts: Contexts,
): IssuedToken {
  const shards = [...new Set([...Object.keys(wrote), ...Object.keys(read)])].toSorted();
  return {
    schema: 'replab.token/1',
    cluster: name,
    mode: spec.mode,
    life: incarnation(),
    shards: Object.fromEntries(
      shards.map((shard) => [
        shard,
        { wrote: (wrote[shard] ?? []).map(formatPosition), read: (read[shard] ?? []).map(formatPosition) },
      ]),
    ),
    ...(contexts.size === 0 ? {} : { contexts: Object.fromEntries(contexts) }),
  };
}

/** The content of the shards is left to `seenIn`, whose error messages can quote a malformed position. */
const tokenOutline = v.object({ cluster: v.string(), mode: v.string(), shards: jsonRecord(v.object({})) });

/** Parses a token. Throws `bad-token`, which says what is wrong with the text. `source` names the token in errors. */
export function parseToken(text: string, source: string): SessionToken {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw badToken(source, 'It is no JSON');
  }
  const fields = (value ?? {}) as Partial<Record<keyof SessionToken, unknown>>;
  const { schema, cluster, mode, shards, contexts } = fields;
  if (isNewerFormat(schema, 'replab.token/1'))
    throw badToken(source, `A newer replab has made it: its schema is ${schema}`);
  if (schema !== 'replab.token/1') throw badToken(source, 'Its schema is not replab.token/1');
  if (!v.is(tokenOutline, value)) throw badToken(source, 'It names no cluster, no mode or no shards');
  if (!v.is(v.optional(v.string()), fields.life))
    throw badToken(source, 'It does not say of which data its positions are');
  const more = contexts === undefined ? {} : { contexts };
  const token = { schema, cluster, mode, life: fields.life, shards, ...more } as SessionToken;
  // These two throw if a position or a context is malformed.
  seenIn(token, source);
  contextsIn(token, source);
  return token;
}

/**
 * Throws `bad-token` if the token belongs to another cluster, to data that the cluster no longer has, or to a shard
 * that it does not have. Otherwise a node would take such a position for one in its own log, and break the guarantee.
 */
export function refuseForeignToken(token: SessionToken, cluster: TokenCluster): void {
  const { name, spec } = cluster;
  const { mode, shards } = spec;
  if (token.cluster !== name || token.mode !== mode) {
    const detail = `It is of the cluster ${token.cluster} (${token.mode}), not of ${name} (${mode})`;
    throw badToken('The token', detail);
  }
  if (!isOfPresentData(token, cluster)) {
    const detail = `It is of earlier data of ${name}: since then the cluster was reset, or started anew after \`down\``;
    throw badToken('The token', detail);
  }
  const beyond = Object.keys(token.shards).find((shard) => Number(shard) >= shards);
  if (beyond !== undefined) throw badToken('The token', `${name} has no shard ${beyond}`);
}

/**
 * False if the token is from before a `reset` or a fresh `up`. A token without `life` does not say that. If release
 * 0.1.0 created the cluster, such a token belongs to the data of that time. In any other cluster, a program has built
 * the token, and it is trusted like a position that the user types.
 */
export function isOfPresentData(token: SessionToken, cluster: TokenCluster): boolean {
  const incarnation = token.life ?? cluster.unnamedIncarnation;
  return incarnation === undefined || incarnation === cluster.incarnation();
}

export function seenIn({ shards }: SessionToken, source: string): SeenPositions {
  const invalid = Object.keys(shards).find((shard) => !isShardName(shard));
  if (invalid !== undefined) throw badToken(source, `${JSON.stringify(invalid)} is no shard such as 0`);
  const positions = (kind: SeenKind): ShardPositions =>
    Object.fromEntries(
      Object.entries(shards).map(([shard, { [kind]: texts }]) => [shard, positionsIn(texts, source)]),
    );
  return { wrote: positions('wrote'), read: positions('read') };
}

export function contextsIn({ contexts }: SessionToken, source: string): Contexts {
  const all = Object.entries(contexts ?? {});
  const invalid = all.find(([key, text]) => typeof text !== 'string' || namedVersions(key, text) === null);
  if (invalid === undefined) return new Map(all);
  throw badToken(source, `It does not say which versions of ${JSON.stringify(invalid[0])} were read`);
}

function positionsIn(texts: unknown, source: string): readonly Position[] {
  if (!Array.isArray(texts)) throw badToken(source, 'A shard has no positions');
  return texts.map((text) => {
    const position = typeof text === 'string' ? parsePosition(text) : null;
    if (position === null) throw badToken(source, `${JSON.stringify(text)} is no position such as 1@n1/7`);
    return position;
  });
}

export function badToken(source: string, detail: string): ReplabError {
  return new ReplabError('bad-token', { source, detail });
}
