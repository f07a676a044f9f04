/**
 * `replab smoke` is `replab lab run --ci` for the scripts in labs/smoke/, one for each mode. So the steps and their checks
 * are in those files, and this file only chooses the modes that the engine has. On etcd, the lab runner
 * replaces single-leader.replab with its variant, labs/smoke/engines/single-leader.replab.
 */
import { join } from 'node:path';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { requireInstallation } from '../../../cluster/installations/require-engine.ts';
import { beginJunitFile } from '../../../cluster/user-files/replace.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { modeNames, type ModeName } from '../../../replication/modes.ts';
import type { CommandResult, Context } from '../../cli/command.ts';
import { findModeMisfit } from '../../commands/shared/engine-option.ts';
import { ownLabs } from '../../commands/shared/lab-names.ts';
import type { LabAsked } from '../asked.ts';
import { labAid } from '../lab-aid.ts';
import { runLabAction } from '../labs.ts';

/** `onlyMode`: the value of `--mode`. */
export async function runSmoke(
  asked: LabAsked,
  onlyMode: string | null,
  context: Context,
): Promise<CommandResult> {
  // If the run cannot begin, the report of an earlier run must not stay in its place.
  if (asked.junit !== null) beginJunitFile('smoke', asked.junit);

  const modes = await chooseModes(asked.engines[0] ?? null, onlyMode);
  const names = modes.map((mode) => join(ownLabs(), 'smoke', `${mode}.replab`));
  return await runLabAction({ ...asked, names, keepsFailures: false }, context, labAid(context));
}

/** Throws for a mode that needs another version of the server, such as multi-leader on PostgreSQL 15. */
async function chooseModes(engineWord: string | null, onlyMode: string | null): Promise<readonly string[]> {
  const engine = findEngineOf(engineWord);
  const supported = modeNames.filter((mode) => mode in engine.modes);
  if (onlyMode !== null && !supported.includes(onlyMode))
    throw usageError(
      'smoke',
      `The engine ${engine.name} has no mode ${onlyMode}. It has ${supported.join(', ')}.`,
    );

  const installation = await requireInstallation(engine, process.env, engineWord);
  const candidates = (onlyMode === null ? supported : [onlyMode]).map((mode) => ({
    mode,
    misfit: installation === undefined ? null : findModeMisfit(engine.modes[mode as ModeName]!, installation),
  }));
  const runnable = candidates.filter(({ misfit }) => misfit === null).map(({ mode }) => mode);
  const unfit = candidates.find(({ misfit }) => misfit !== null);
  if (unfit === undefined) return runnable;

  const otherMode =
    runnable.length === 0 ? '' : `To test only what this version can run, add \`--mode ${runnable[0]}\`. `;
  throw new ReplabError('unsupported', {
    detail: `The mode ${unfit.mode} cannot be tested. ${unfit.misfit}`,
    advice: `${otherMode}Choose another version with \`--engine ${engine.name}@VERSION\`. \`replab engines\` lists those that are installed.`,
  });
}
