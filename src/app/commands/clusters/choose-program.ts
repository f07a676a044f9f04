import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterSpec, NodeProgram } from '../../../model/spec.ts';
import type { Context } from '../../cli/command.ts';
import { refuseProgramInLab } from './setup-command.ts';
import type { StartValues } from './up-options.ts';

/** The user's program that the nodes run: that of `--program`, or else that of the kept data. Null if they run none. */
export function chooseProgram(
  context: Context,
  options: StartValues,
  kept: ClusterSpec | null,
): NodeProgram | null {
  const { program: command = null } = options;
  const program = command === null ? (kept?.program ?? null) : { command, dir: process.cwd() };
  if (program === null) return null;
  refuseProgramInLab(context, 'up', '--program');
  if (program.command.trim() === '')
    throw usageError('up', '--program is empty; expected a line of the shell.');
  const given = {
    engine: options.engine !== null,
    mode: options.mode !== null,
    durability: options.durability === 'full',
    preset: options.preset !== null,
    config: options.config.length > 0,
    init: options.init.length > 0,
    setup: options.setup !== null,
  };
  const [misfit] = Object.entries(given).find(([, isGiven]) => isGiven) ?? [];
  if (misfit !== undefined)
    throw usageError(
      'up',
      `With --program, your program alone keeps and replicates the data, so --${misfit} does not fit.`,
    );
  return program;
}
