/**
 * Decides whether a run checks for stale reads. `--lag 1s` turns the check on wherever the engine can repeat a read at the
 * leader. Without lag, the result would depend on luck, so the user has to name the check.
 */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { inAnyMode } from '../../../cluster/servers/engine-lists.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { engines } from '../../../engines/engines.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { Context } from '../../cli/command.ts';
import { isChecked, isNamed, type CheckValues } from '../../commands/clusters/check-option.ts';
import type { AcceptOptions } from '../accepted/accepted.ts';

export interface CheckOptions extends AcceptOptions, CheckValues {
  readonly allow: readonly string[];
}

/** A running cluster, or the one that the options describe. */
export interface CheckedCluster {
  readonly kind: ClusterKind;
  readonly spec: Pick<ClusterSpec, 'options' | 'lagMs'>;
}

/** `no-lag`: the check lacks only `--lag`. `impossible`: the run has `--lag`, but its cluster cannot do the check. */
export type ReadCheckState = 'on' | 'no-lag' | 'impossible' | 'off';

const checkedEngines = engines.filter(inAnyMode((mode) => mode.repeatsReads !== undefined));
const neededCluster = `--engine ${checkedEngines.map(({ name }) => name).join(' or ')} with one leader, and on PostgreSQL --log wal`;
const withoutCheck = `this run does not check for stale reads. That check needs ${neededCluster}, and also --lag or --check stale-reads`;

/** Throws `usage` if the user has named a check that the cluster cannot do, or if `--accept` would have nothing to record. */
export function decideReadCheck({ kind, spec }: CheckedCluster, options: CheckOptions): ReadCheckState {
  const isPossible = kind.repeatsReads?.(spec.options) === true;
  const isAskedFor = isNamed(options, 'stale-reads');
  if (isAskedFor && !isPossible)
    throw usageError(
      'run',
      `--check stale-reads needs ${neededCluster}, because it asks a replica which commits it lacks.`,
    );

  const hasLag = (spec.lagMs ?? 0) > 0;
  const isOn = isChecked(options, 'stale-reads');
  if (isOn && isPossible && (isAskedFor || hasLag)) return 'on';
  if (options.accept) throw usageError('run', `--accept has no results to record, because ${withoutCheck}.`);
  if (isOn && isPossible) return 'no-lag';
  return isOn && hasLag ? 'impossible' : 'off';
}

/** Why the summary lists the check as not tried; null if it has run, or if the user would not expect it. */
export function explainUncheckedReads(state: ReadCheckState): string | null {
  if (state === 'no-lag') return 'the check for stale reads: add --lag 1s, or --check stale-reads';
  return state === 'impossible' ? 'the check for stale reads, which this engine or mode cannot do' : null;
}

/** Starts the check if it is on. Kept data have their own engine and lag, so only the running cluster can tell. */
export async function startCheck(
  context: Context,
  cluster: ClusterConnection,
  options: CheckOptions,
): Promise<ReadCheckState> {
  const { allow } = options;
  const state = decideReadCheck(cluster, options);
  if (state === 'on') await cluster.request('reads-start', { allow });
  else if (allow.length > 0 && isChecked(options, 'stale-reads'))
    context.announce(`warning: --allow has no effect, because ${withoutCheck}.`);
  return state;
}
