import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ExpressionError } from '../../../cluster/client/expectation/ast.ts';
import {
  compileExpectation,
  type Beside,
  type Expectation,
} from '../../../cluster/client/expectation/expectation.ts';
import type { ExpectationVerdict } from '../../../cluster/client/expectation/judge.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ModeFields } from '../../../replication/status/observer.ts';
import {
  describeSilence,
  listSilent,
  listSilentWriters,
  type NodeView,
  type Snapshot,
} from '../../../model/snapshot.ts';
import { fieldsIn } from '../../../cluster/client/expectation/fields-in.ts';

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
    return { verdict: await expectation.judge(null), round: null, rounds: 0, waitedMs: 0 };
  const dueMs = performance.now() + withinMs;
  let verdict: ExpectationVerdict | null = null;
  const findReason = async (snapshot: Snapshot): Promise<string | null> => {
    verdict = await expectation.judge(snapshot);
    const [silent] = listAwaited(expectation.text, snapshot);
    if (silent === undefined) return verdict.truth === true || performance.now() >= dueMs ? null : 'not true';
    verdict = { ...verdict, truth: null, unknown: `${silent.id} ${describeSilence(silent)}` };
    return 'not decided';
  };

  // A round of probes takes long while a node is silent, so it must not run past the end.
  const cutoffAtMs = Math.max(dueMs, endMs);
  const { snapshot, rounds, waitedMs } = await waitFor(cluster.freshSnapshot, findReason, Infinity, {
    cutoffAtMs,
  });
  return { verdict: verdict!, round: snapshot.seq, rounds, waitedMs };
}

/** The fields of a snapshot that the supervisor knows without the answer of a particular node. */
const unprobedFields: ReadonlySet<string> = new Set([
  ...['schema', 'cluster', 'mode', 'engine', 'phase', 'options', 'seq', 'tMs', 'events', 'faults', 'links'],
  ...['address', 'addresses', 'replicaAddresses', 'addressConnections'],
]);

/**
 * The silent nodes whose answers could change a verdict, also a true one: `$count(nodes[behind > 0]) = 0` overlooks a
 * silent follower. `nodes[id="n2"].keys = 7` depends only on n2, and `$count(nodes) = 3` on no answer at all.
 */
function listAwaited(text: string, snapshot: Snapshot): readonly NodeView[] {
  if (/\b(busyMs|seenMs|isSilent|silentWriters)\b/.test(text)) return [];
  const probed = [...fieldsIn(text)].filter((name) => name in snapshot && !unprobedFields.has(name));
  const awaited = probed.includes('leaders') ? [...listSilentWriters(snapshot)] : [];
  if (probed.some((name) => name !== 'leaders' && name !== 'nodes')) return listSilent(snapshot);

  const uses = text
    .replaceAll(/\$count\(nodes\)/g, '')
    .matchAll(/\bnodes\b(?:\[(?:id\s*=\s*["'](n\d+)["']|(\d+))\])?/g);
  for (const [, id, index] of probed.includes('nodes') ? uses : []) {
    const named = index === undefined ? id : snapshot.nodes[Number(index)]?.id;
    awaited.push(...listSilent(snapshot).filter((node) => node.id === (named ?? node.id)));
  }
  return awaited;
}

/** `mode`: the mode of the cluster; null without a cluster. */
export function compile(
  expression: string,
  beside: Beside,
  mode: string | null,
  fields?: ModeFields,
): Expectation {
  try {
    return compileExpectation(expression, beside, mode, fields);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    throw usageError('expect', `The expression is not valid: ${error.message}.`);
  }
}
