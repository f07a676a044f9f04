import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { KnownValues } from '../../../cluster/client/engine-access.ts';
import {
  isDone,
  siblingsIn,
  valueIn,
  type ClientRead,
  type NodeConnection,
  type RequestParts,
} from '../../../cluster/client/node-connection.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { listFaultsOn } from '../../../faults/faults.ts';
import { compareText } from '../../../lib/text.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { nameVersion, type Result } from '../../../replication/requests/request.ts';
import { shardOf } from '../../../replication/shard.ts';
import { dotOfPosition } from '../../../replication/causality/version-vector.ts';
import { identifyCopy, type SeenCopy, type SeenKey } from './observation.ts';
import { listTableCells, maxTableRows, type ReadTable } from './table-rows.ts';

/** The number of keys in an observation. */
export const maxSeenKeys = 10;
/** The number of each node's first keys among which more keys are chosen. */
const pageKeys = 48;
/** Some engines sort all their keys for one page, so a larger node is not searched. */
const maxSearched = 20_000;
/** No fault of the proxy affects these reads, so only an overloaded node takes longer. */
const answerMs = 3000;

interface ValueSearch {
  readonly reason: SeenKey['reason'];
  readonly searches: boolean;
  readonly signal: AbortSignal | undefined;
}

/** The nodes that answer. One with a `limit` is left alone, because a read would use up the requests of its clients. */
export function listReadable(snapshot: Snapshot): readonly NodeView[] {
  const isLimited = (id: string): boolean => listFaultsOn(id, snapshot).some(({ kind }) => kind === 'limit');
  return snapshot.nodes.filter(
    ({ id, state, role, address }) =>
      state === 'running' && role !== null && address.direct !== null && !isLimited(id),
  );
}

/**
 * Reads `wanted` at each node that answers, past the proxy. With `searches`, other keys follow, first those that differ.
 */
export async function readNodeValues(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  wanted: readonly string[],
  { reason, searches, signal }: ValueSearch,
): Promise<readonly SeenKey[]> {
  const { kind, spec, attached } = cluster;
  const { readKnown } = kind.access;
  if (readKnown !== undefined)
    return await readKnownValues(snapshot, (view) => readKnown(cluster, view), wanted, reason);
  const readers = listReadable(snapshot).map((view) => new ValueReader(cluster, view));
  const close = (): void => readers.forEach((reader) => reader.close());
  const findHomes = (key: string): readonly NodeId[] | undefined =>
    kind.rules.locateKey?.(snapshot, key).homes;
  signal?.addEventListener('abort', close);
  try {
    // The keys of an attached cluster are other people's data, which a screen must not show unasked.
    if (searches && attached === undefined) await Promise.all(readers.map((reader) => reader.search()));
    const found = [...new Set(readers.flatMap(({ page }) => [...page.keys()]))].toSorted(compareText);
    const differing = found.slice(0, pageKeys).filter((key) => {
      const homes = readers.length > 1 ? findHomes(key) : undefined;
      const pages = readers.filter(({ id }) => homes?.includes(id) ?? true);
      return new Set(pages.map(({ page }) => page.get(key))).size > 1;
    });
    const keys = [...new Set([...wanted, ...differing, ...found])].slice(0, maxSeenKeys);
    const read = await Promise.all(
      keys.map(async (key): Promise<SeenKey> => {
        const [shard, homes] = [shardOf(key, spec.shards), findHomes(key)];
        const copies = await Promise.all(
          readers.map((one) =>
            homes === undefined ? one.readValue(key, shard) : one.readVersions(key, homes),
          ),
        );
        const known = copies.flatMap((copy, i) => (copy === null ? [] : [[readers[i]!.id, copy] as const]));
        return {
          key,
          shard,
          reason: wanted.includes(key) ? reason : 'found',
          copies: Object.fromEntries(known),
        };
      }),
    );
    if (reason !== 'chosen') return read;
    return (await Promise.all(read.map((key) => readDetails(key, readers, cluster, snapshot)))).flat();
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

/** Sends no read to any node. */
async function readKnownValues(
  snapshot: Snapshot,
  readKnown: (view: NodeView) => Promise<KnownValues | null>,
  wanted: readonly string[],
  reason: SeenKey['reason'],
): Promise<readonly SeenKey[]> {
  const views = listReadable(snapshot);
  const nodes = (await Promise.all(views.map(readKnown))).flatMap((known, i) =>
    known === null
      ? []
      : { ...known, id: views[i]!.id, byKey: new Map(known.pairs.map((pair) => [pair[0], pair])) },
  );
  const printed = nodes.filter(({ source }) => source === 'printed');
  const newest = nodes.flatMap(({ pairs }) => pairs.toReversed()).toSorted((a, b) => a[2] - b[2]);
  const found = reason === 'chosen' ? [] : [...new Set(newest.map(([key]) => key))];
  const differing = found.filter((key) => new Set(printed.map(({ byKey }) => byKey.get(key)?.[1])).size > 1);
  return [...new Set([...wanted, ...differing, ...found])].slice(0, maxSeenKeys).map((key) => {
    const copies = nodes.map(({ id, source, byKey }): readonly [NodeId, SeenCopy] => {
      const [, value, ageMs] = byKey.get(key) ?? [];
      const values = value == null ? [] : [value];
      if (source === 'printed') return [id, { state: 'stored', values }];
      return [
        id,
        { state: 'answered', values, ...(ageMs !== undefined && { answeredMs: snapshot.tMs - ageMs }) },
      ];
    });
    return {
      key,
      shard: 0,
      reason: wanted.includes(key) ? reason : 'found',
      copies: Object.fromEntries(copies),
    };
  });
}

/** A chosen key is worth further reads: for its timestamps, or for the rows of the table that has its name. */
async function readDetails(
  seen: SeenKey,
  readers: readonly ValueReader[],
  cluster: ClusterConnection,
  snapshot: Snapshot,
): Promise<readonly SeenKey[]> {
  const { kind } = cluster;
  const copies = Object.entries(seen.copies);
  if (
    kind.descriptor.accepted.operations.includes('query') &&
    copies.every(([, { values }]) => values.length === 0)
  ) {
    const tables = (await Promise.all(readers.map((one) => one.readTable(seen.key)))).filter(
      (one) => one !== null,
    );
    const cells = listTableCells(tables);
    if (cells.length > 0) return cells;
  }
  const stamps =
    (await kind.rules.readTimestamps?.(snapshot, cluster, listReadable(snapshot), seen.key)) ?? [];
  const stamped = copies.map(([id, copy]) => {
    // The value may have changed between the two reads.
    const own = stamps.find(
      ({ node, value }) =>
        node === id && identifyCopy(copy) === identifyCopy({ values: value === null ? [] : [value] }),
    );
    return [id, own === undefined ? copy : { ...copy, timestamp: own.timestamp }] as const;
  });
  const rule = snapshot.options['versions'];
  const details = rule == null ? {} : { versioning: { rule, nodes: snapshot.nodes.length } };
  return [{ ...seen, ...details, copies: Object.fromEntries(stamped) }];
}

/** Reads the own state of one node. Its methods give null if the node does not show it. */
class ValueReader {
  readonly id: NodeId;
  /** The first keys of the first shard, each with one value. */
  page: ReadonlyMap<string, string> = new Map();
  readonly #cluster: ClusterConnection;
  readonly #view: NodeView;
  readonly #connection: NodeConnection;
  #hints: Promise<Result | null> | undefined;
  #tables: Promise<Result | null> | undefined;

  constructor(cluster: ClusterConnection, view: NodeView) {
    this.id = view.id;
    this.#cluster = cluster;
    this.#view = view;
    this.#connection = cluster.kind.access.connect(cluster, { node: view.id, address: view.address.direct! });
  }

  async search(): Promise<void> {
    if ((this.#view.keys ?? 0) > maxSearched) return;
    const result = await this.#ask({ kind: 'scan', after: null, limit: pageKeys }, { local: true });
    if (result?.kind === 'page') this.page = new Map(result.pairs);
  }

  async readValue(key: string, shard: number): Promise<SeenCopy | null> {
    const paged = this.page.get(key);
    // In other modes a key can have siblings, which a page does not show.
    if (paged !== undefined && this.#cluster.kind.rules.hasCommonLog)
      return { state: 'stored', values: [paged] };
    const result = await this.#ask({ kind: 'get', key }, { shard, local: true });
    if (result === null) return null;
    return { state: 'stored', values: siblingsIn({ result }) ?? [valueIn({ result }) ?? []].flat() };
  }

  /** For modes in which a plain read would ask other replicas, and repair them. */
  async readVersions(key: string, homes: readonly NodeId[]): Promise<SeenCopy | null> {
    if (!homes.includes(this.id)) return await this.#readHint(key);
    const result = await this.#ask({ kind: 'versions', key }, { replicas: [this.id] });
    const versions = result?.kind === 'replicas' ? result.replicas[0]?.versions : null;
    if (versions == null) return null;
    const values = versions.flatMap(({ value }) => value ?? []);
    const shown = versions.filter(({ value }) => value !== null || values.length === 0);
    return {
      state: values.length === 0 && versions.length > 0 ? 'deleted' : 'stored',
      values,
      ...(this.#cluster.kind.rules.keepsRevisions
        ? { revisions: shown.map(nameVersion) }
        : { versions: shown.map(({ at }) => dotOfPosition(at)) }),
    };
  }

  /** Only for a small table with a key, and with a name that needs no quotes on any engine. */
  async readTable(name: string): Promise<ReadTable | null> {
    const listed = await (this.#tables ??= this.#ask({ kind: 'tables' }, { local: true }));
    const shape = listed?.kind === 'tables' ? listed.tables.find((one) => one.name === name) : undefined;
    if (shape === undefined || shape.key.length === 0 || !/^\w+$/.test(name)) return null;
    const sql = `SELECT * FROM ${name} LIMIT ${maxTableRows + 1}`;
    const result = await this.#ask({ kind: 'query', sql }, { local: true });
    const found = result?.kind === 'sql' ? result.statements[0] : undefined;
    if (found === undefined || found.rows.length > maxTableRows) return null;
    return { node: this.id, shape: { ...shape, columns: found.columns }, rows: found.rows };
  }

  close(): void {
    this.#connection.close();
  }

  async #readHint(key: string): Promise<SeenCopy> {
    const result = await (this.#hints ??= this.#ask({ kind: 'hints' }, {}));
    const hint = result?.kind === 'hints' ? result.hints.find((one) => one.key === key) : undefined;
    return { state: hint === undefined ? 'elsewhere' : 'hint', values: hint?.values ?? [] };
  }

  async #ask(op: ClientRead, parts: RequestParts): Promise<Result | null> {
    const exchange = await orUnknown(this.#connection.ask(op, parts, answerMs));
    return exchange !== null && isDone(exchange) ? exchange.outcome.result : null;
  }
}

/** Null if the cluster does not give this part of an observation. The picture then draws the other parts. */
export async function orUnknown<T>(read: Promise<T>): Promise<T | null> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof ReplabError && error.code !== 'internal') return null;
    throw error;
  }
}
