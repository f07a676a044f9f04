import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { findKind } from '../../../engines/engines.ts';
import { builtInEngine } from '../../../model/spec.ts';
import { modeNames } from '../../../replication/modes.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Context } from '../../commands/command.ts';
import { pickModeOptions } from '../../commands/shared/mode-options.ts';
import type { StartedCluster } from '../../commands/clusters/start-cluster.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';
import type { CheckValues } from '../../commands/clusters/check-options.ts';

/** Refuses before the start, unless kept data may decide the engine. */
export function requireCheckable(context: Context, options: StartValues & CheckValues): void {
  if (options.check === null && options.allow.length > 0)
    context.announce('warning: --allow has no effect without --check stale-reads.');
  if (options.check !== 'stale-reads' || typeof context.typedCluster === 'string') return;
  const kind = findKind({ engine: options.engine ?? builtInEngine, mode: options.mode ?? modeNames[0]! });
  if (kind !== null) requireStandbys(kind, pickModeOptions(options));
}

export async function startCheck(
  { signal }: Context,
  { kind, spec, client }: StartedCluster,
  { check, allow }: CheckValues,
): Promise<void> {
  if (check !== 'stale-reads') return;
  requireStandbys(kind, spec.options);
  await client.request('reads-start', { allow }, { signal });
}

function requireStandbys(kind: ClusterKind, options: ModeOptions): void {
  if (kind.repeatsReads?.(options) === true) return;
  throw usageError(
    'run',
    '--check stale-reads needs --engine postgres with one leader and --log wal, because it asks a standby which tables a statement has read and which commits it lacks.',
  );
}
