import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { ReplabError } from '../../control/errors.ts';
import type { Entry } from '../../../replication/entry.ts';
import {
  comparePositions,
  formatPosition,
  parsePosition,
  sameEpoch,
  samePosition,
  type Position,
} from '../../../replication/position.ts';
import { readContents } from './contents.ts';
import type { ClusterDiff, NodeResult } from '../diff-cluster.ts';
import { diffContents, type LogContents } from './diff-contents.ts';
import { catchTrimmed, openNodeReader, readEntries, type NodeReader, type ReaderOf } from '../node-reader.ts';

interface Read {
  readonly view: NodeView;
  readonly reader: NodeReader;
  readonly contents: LogContents;
}

/**
 * Reads every node past the proxy and compares each with the newest leader. The leader is read last, so that no
 * follower without a fork is ahead of it. `shard`: the number of the only shard that the snapshot shows.
 */
export async function diffLogs(snapshot: Snapshot, shard: number): Promise<ClusterDiff> {
  const leader = snapshot.health.shards[0]!.writers[0];
  const others = await readAll(
    snapshot.nodes.filter(({ id }) => id !== leader),
    { cluster: snapshot.cluster, shard },
  );
  const [ofLeader] = await readAll(
    snapshot.nodes.filter(({ id }) => id === leader),
    { cluster: snapshot.cluster, shard },
  );
  const all = [...(ofLeader === undefined ? [] : [ofLeader]), ...others];
  try {
    const reads = all.filter((one): one is Read => 'contents' in one);
    const leads = ofLeader !== undefined && 'contents' in ofLeader;
    const best = leads
      ? ofLeader
      : reads.toSorted((a, b) => comparePositions(b.contents.at, a.contents.at))[0];
    if (best === undefined) return { reference: null, nodes: inOrder(snapshot, all.map(unknownOf)) };
    const results = await Promise.all(
      all.map(async (one) => ('contents' in one ? compare(best, one) : unknownOf(one))),
    );
    const { view, contents } = best;
    return {
      reference: {
        name: view.id,
        about: `${view.id}${leads ? ', the leader,' : ' (there is no leader)'} at ${formatPosition(contents.at)}`,
        node: view.id,
        at: contents.at,
        keys: contents.pairs.size,
        leads,
      },
      nodes: inOrder(snapshot, results),
    };
  } finally {
    for (const one of all) if ('contents' in one) one.reader.close();
  }
}

interface Failed {
  readonly view: NodeView;
  readonly reason: string;
}

async function readAll(views: readonly NodeView[], of: ReaderOf): Promise<readonly (Read | Failed)[]> {
  return Promise.all(views.map((view) => readOne(view, of)));
}

async function readOne(view: NodeView, of: ReaderOf): Promise<Read | Failed> {
  if (view.state !== 'running') return { view, reason: `it is ${view.state}` };
  let reader: NodeReader | null = null;
  try {
    reader = openNodeReader(view, of);
    return { view, reader, contents: await readContents(reader) };
  } catch (error) {
    reader?.close();
    if (!(error instanceof ReplabError) || error.code === 'internal') throw error;
    return { view, reason: reasonOf(error) };
  }
}

function reasonOf({ code, facts }: ReplabError): string {
  if (code === 'rewinding') return 'it has yet to compare its log with the leader';
  if (code === 'log-trimmed') return 'it trims its log faster than replab reads its keys';
  if (code === 'copying') return 'it has no data until it has copied them from the leader';
  if (code === 'stopped') return `it does not serve clients: ${facts['detail'] ?? 'it stopped'}`;
  return 'it does not answer';
}

function unknownOf(one: Read | Failed): NodeResult {
  return {
    node: one.view.id,
    state: 'unknown',
    reason: 'reason' in one ? one.reason : 'there is no node to compare it with',
  };
}

async function compare(reference: Read, { view, contents }: Read): Promise<NodeResult> {
  const entries = await entriesBetween(reference, contents.at).catch(catchTrimmed);
  if (entries !== null && 'base' in entries) {
    // Without the entries in between, a key that is behind looks like one that has diverged.
    const reason = `it is behind at ${formatPosition(contents.at)}, and ${reference.view.id} has trimmed the entries that would explain its differences`;
    return { node: view.id, state: 'unknown', reason };
  }
  const diff = diffContents(reference.contents, contents, entries);
  return { node: view.id, at: contents.at, size: contents.pairs.size, ...diff };
}

/** The reference's entries after `from`; null if that position was never in its log. */
async function entriesBetween({ reader, contents }: Read, from: Position): Promise<readonly Entry[] | null> {
  if (samePosition(from, contents.at)) return [];
  if (from.index > contents.at.index) return null;
  // A node remembers where each epoch began, even after it has trimmed these entries.
  const log = await reader.contents();
  if (log === null) throw new ReplabError('node-silent', { node: reader.node });
  const start = log.starts.map((text) => parsePosition(text)!).findLast(({ index }) => index <= from.index);
  if (start !== undefined && !sameEpoch(start.epoch, from.epoch)) return null;
  return await readEntries(reader, from.index, contents.at.index);
}

function inOrder(snapshot: Snapshot, results: readonly NodeResult[]): readonly NodeResult[] {
  return snapshot.nodes.flatMap(({ id }) => results.filter(({ node }) => node === id));
}
