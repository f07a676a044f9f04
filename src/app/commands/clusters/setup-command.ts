import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { awaitUserProgram, startUserProgram } from '../../programs/user-program.ts';
import type { Context } from '../command.ts';
import type { NamedUrl } from './env-option.ts';
import { buildProgramEnv } from './program-env.ts';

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
  named: readonly NamedUrl[],
  second?: string,
): Promise<void> {
  refuseProgramInLab(context, 'up', '--setup');
  const variables = await buildProgramEnv(context, cluster, named, second);
  context.progress('');
  const program = startUserProgram(['/bin/sh', '-c', line], variables, ['ignore', 2, 2]);
  const code = await awaitUserProgram(program, context.signal);
  await program.end();
  context.signal.throwIfAborted();
  if (code !== 0) throw new ReplabError('setup-failed', { exitCode: code });
}
