import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ExpressionError, parse } from '../../../cluster/client/expectation/ast.ts';
import { findUnknownName } from '../../../cluster/client/expectation/check-names.ts';
import {
  compileExpectation,
  type Beside,
  type Expectation,
} from '../../../cluster/client/expectation/expectation.ts';
import type { ExpectationVerdict } from '../../../cluster/client/expectation/judge.ts';
import { isGivenUp } from '../../../cluster/client/slowed-nodes.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { regionNames } from '../../../model/regions.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeFields } from '../../../replication/status/observer.ts';
import { describeSilence, type Snapshot } from '../../../model/snapshot.ts';
import { shardCount } from '../../../model/shard-view.ts';
import { listAwaitedNodes } from '../../../cluster/client/expectation/awaited-nodes.ts';

/**
 * The result of an expectation. This file is separate from the command, so that the command can be declared without
 * loading JSONata.
 */
export interface JudgedExpectation {
  readonly verdict: ExpectationVerdict;
  /** Null: no cluster was asked. */
  readonly round: number | null;
  readonly rounds: number;
  readonly waitedMs: number;
  /** The nodes that could have changed the verdict, but have not answered because of a slow disk. */
  readonly slowed: readonly NodeId[];
}

/**
 * Waits `withinMs` for the expectation to be true. If a silent node leaves it undecided then, waits for that node until
 * `endMs` on the clock of `performance.now`.
 */
export async function judgeExpectation(
  expectation: Expectation,
  cluster: ClusterConnection | null,
  withinMs: number,
  endMs: number,
): Promise<JudgedExpectation> {
  if (cluster === null)
    return { verdict: await expectation.judge(null), round: null, rounds: 0, waitedMs: 0, slowed: [] };
  const dueMs = performance.now() + withinMs;
  let verdict: ExpectationVerdict | null = null;
  let slowed: readonly NodeId[] = [];
  const findReason = async (snapshot: Snapshot): Promise<string | null> => {
    if (verdict === null) requireKnownNames(expectation, cluster, snapshot);
    verdict = await expectation.judge(snapshot);
    const isTrue = verdict.truth === true;
    const relevant = listAwaitedNodes(expectation.text, snapshot);
    const wait = { waitedMs: performance.now() - dueMs, wouldFail: !isTrue };
    const silent = relevant.find((node) => !isGivenUp(node, snapshot, wait));
    slowed = silent === undefined ? [...new Set(relevant.map(({ id }) => id))] : [];
    if (silent === undefined) return isTrue || performance.now() >= dueMs ? null : 'not true';
    verdict = { ...verdict, truth: null, unknown: `${silent.id} ${describeSilence(silent)}` };
    return 'not decided';
  };

  // A round of probes takes long while a node is silent, so it must not run past the end.
  const cutoffAtMs = Math.max(dueMs, endMs);
  const { snapshot, rounds, waitedMs } = await waitFor(cluster.freshSnapshot, findReason, Infinity, {
    cutoffAtMs,
  });
  return { verdict: verdict!, round: snapshot.seq, rounds, waitedMs, slowed };
}

/** `mode`: the mode of the cluster; null without a cluster. */
export function compile(
  expression: string,
  beside: Beside,
  mode: string | null,
  fields?: ModeFields,
): Expectation {
  return refuseInvalid(() => compileExpectation(expression, beside, mode, fields));
}

/** Throws `no-such-node` or the like if the expression names something that the cluster never had. */
function requireKnownNames(
  { text, beside }: Expectation,
  cluster: ClusterConnection,
  snapshot: Snapshot,
): void {
  const read = readRecord(cluster.dir);
  if (read.type !== 'record') return;
  const { nodes, removed = [], nextFault } = read.record;
  const ids = nodes.map(({ id }) => id);
  const faults = Array.from({ length: nextFault - 1 }, (_, i) => `f${i + 1}`);
  const regions = regionNames(cluster.spec.regions);

  // A result may have other names: the error of `kill n9` has n9, and `--from` may read that of another cluster.
  const ofResults = JSON.stringify(beside).match(/(?<=[:,[{]")[nf]\d+(?=")/g) ?? [];
  const known = {
    node: [...ids, ...removed, ...ofResults],
    fault: [...faults, ...ofResults],
    region: regions,
    shard: Array.from({ length: shardCount(snapshot) }, (_, shard) => String(shard)),
    option: Object.keys(snapshot.options),
  };
  const unknown = refuseInvalid(() => findUnknownName(parse(text), known));
  if (unknown === null) return;

  const { kind, name } = unknown;
  if (kind === 'option')
    throw usageError(
      'expect',
      `There is no option "${name}" here; the options are ${known.option.join(', ')}.`,
    );
  if (kind === 'shard')
    throw new ReplabError('no-such-shard', {
      cluster: cluster.name,
      shard: Number(name),
      shards: known.shard.length,
    });
  if (kind === 'node')
    throw new ReplabError('no-such-node', { cluster: cluster.name, node: name, nodes: ids.join(', ') });
  if (kind === 'fault')
    throw new ReplabError('no-such-fault', {
      cluster: cluster.name,
      id: name,
      ids: read.record.faults.map(({ id }) => id).join(', '),
    });
  throw new ReplabError('no-such-region', {
    cluster: cluster.name,
    region: name,
    regions: regions.join(', '),
  });
}

function refuseInvalid<T>(check: () => T): T {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    throw usageError('expect', `The expression is not valid: ${error.message}.`);
  }
}
