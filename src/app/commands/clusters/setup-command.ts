import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { watchProgramCalls } from '../../../cluster/state/program-calls.ts';
import { capitalize } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import { adviseOnConnecting } from '../shared/program/connection-advice.ts';
import { awaitUserProgram, startUserProgram } from '../shared/program/user-program.ts';
import type { Context } from '../../cli/command.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { buildProgramEnv } from './program-env.ts';
import type { StartValues } from './up-options.ts';
import { isChecked } from './check-option.ts';

/** `what`: the command or the option that would start a program. */
export function refuseProgramInLab({ startsPrograms }: Context, command: string, what: string): void {
  if (!startsPrograms)
    throw usageError(command, `A lab or an answer cannot use ${what}, because it starts a program.`);
}

/** Runs a line of the shell. Its output goes to standard error, because standard output has the result of replab. */
export async function runSetupCommand(
  context: Context,
  cluster: ClusterConnection,
  line: string,
  options: StartValues,
  second?: string,
): Promise<void> {
  refuseProgramInLab(context, 'up', '--setup');
  const variables = {
    ...(await buildProgramEnv(context, cluster, options.env, second)),
    ...(await options.guard!.closePorts(second === undefined ? [cluster.name] : [cluster.name, second])),
  };
  const before = await countConnections(context, cluster, second);
  const hasCalledReplab = watchProgramCalls(cluster.dir);
  context.progress('');
  const program = startUserProgram(['/bin/sh', '-c', line], variables, ['ignore', 2, 2]);
  const code = await awaitUserProgram(program, context.signal);
  await program.end();
  context.signal.throwIfAborted();

  // A setup may take its cluster down, and its own failure then says more.
  const after = await countConnections(context, cluster, second).catch(() => null);
  const isUnused = !hasCalledReplab() && after === before;
  if (code === 0 && !(isUnused && isChecked(options, 'unused-cluster'))) return;

  options.guard!.explainClosedPorts();
  const detail = 'The command of --setup made no connection to the cluster.';
  if (code === 0)
    throw new ReplabError('wrong-database', {
      detail,
      advice: `${capitalize(adviseOnConnecting(cluster.kind.engine))}. If the setup needs no database, as a build does, run it before replab, or pass \`--check no-unused-cluster\`.`,
    });
  if (isUnused) context.warn(detail);
  throw new ReplabError('setup-failed', { exitCode: code });
}

/** All that programs have opened so far, also to the cluster named `other`. */
async function countConnections(
  context: Context,
  cluster: ClusterConnection,
  other?: string,
): Promise<number> {
  const own = countOpened((await cluster.recentSnapshot()).addressConnections!);
  if (other === undefined) return own;
  return (
    own + (await withCluster({ ...context, cluster: other }, (second) => countConnections(context, second)))
  );
}
