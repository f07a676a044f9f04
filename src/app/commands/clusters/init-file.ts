import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import type { Context } from '../command.ts';
import { readText } from '../shared/input.ts';

export interface InitFile {
  readonly source: string;
  readonly sql: string;
}

/** Reads the file before the cluster starts. Throws if the kind cannot load it. */
export async function readInitFile(context: Context, path: string, kind: ClusterKind): Promise<InitFile> {
  if (!kind.face.accepted.operations.includes('sql'))
    throw usageError('up', '--init needs a cluster with SQL. Write the first keys with --setup.');
  return { source: path, sql: await readText(context, path, inputLimits.sql, { keepLineEnds: true }) };
}

/** It does not wait for the followers. */
export async function loadInitFile(
  context: Context,
  cluster: ClusterConnection,
  file: InitFile,
): Promise<void> {
  await context.invoke(['sql', '-c', cluster.name, '--file', file.source]);
}
