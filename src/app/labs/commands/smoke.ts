/**
 * `replab smoke` is `replab lab run --ci` for the scripts in labs/smoke/, one for each mode. So the steps and their checks
 * are in those files, and this command only chooses the modes that the engine has. On etcd, the lab runner
 * replaces single-leader.replab with its variant, labs/smoke/engines/single-leader.replab.
 */
import { join } from 'node:path';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { requireInstallation } from '../../../cluster/installations/require-engine.ts';
import { beginJunitFile } from '../../../cluster/user-files/replace.ts';
import { engineWords, findEngineOf } from '../../../engines/engine-names.ts';
import { modeNames, type ModeName } from '../../../replication/modes.ts';
import { defineCommand } from '../../cli/command.ts';
import { choice, flag, text, withCompletion } from '../../cli/params.ts';
import { files, fixed } from '../../cli/completes.ts';
import { findModeMisfit, parseEngineWord } from '../../commands/shared/engine-option.ts';
import { ownLabs } from '../../commands/shared/lab-names.ts';
import { engineSpelling } from '../../cli/spellings.ts';
import { askForLabs, defaultLabOptions } from './lab.ts';

export const smokeCommand = defineCommand({
  name: 'smoke',
  summary: 'run a smoke test for CI: write, kill, partition and heal in each mode',
  notes: [
    'For each replication mode, replab starts a cluster of its own, writes, kills a node, partitions the network and heals it. It checks each step, that no acknowledged write is lost, and that the nodes converge. It prints a line for each step, and removes the cluster.',
    'Exit code 0: all checks passed. 1: a check failed. 2: not decided. Any other code: the test could not run. With --json, the result is that of `replab lab run`.',
    'With --engine, the servers are those of a real database, in the modes that it has. If the installed version cannot run one of them, choose another with --mode.',
    `The steps are plain scripts in ${join(ownLabs(), 'smoke')}. Copy one, change it, and run it with \`replab lab run FILE\`. \`replab help ci\` has a workflow for GitHub Actions.`,
  ],
  args: {},
  options: {
    mode: choice('MODE', `test only this mode: ${modeNames.join(', ')}`, modeNames),
    engine: withCompletion(fixed(...engineWords), {
      ...text('NAME', `${engineWords.join(', ')}; NAME@VERSION chooses a version`, parseEngineWord),
      spelling: engineSpelling,
    }),
    junit: withCompletion(files, text('FILE', 'also write the result to this file, as JUnit XML')),
    keep: flag("keep the events and the nodes' logs, and print where they are"),
  },
  examples: [
    { run: 'replab smoke --junit smoke.xml', does: 'test all three modes, and write a report for CI' },
    { run: 'replab smoke --mode leaderless', does: 'test one mode' },
  ],
  ofOthers: true,
  goesOn: 'Its clusters end with it.',
  unwindMs: 20_000,
  async run(context, { options: { mode, engine, junit, keep } }) {
    // If the run cannot begin, the report of an earlier run must not stay in its place.
    if (junit !== null) beginJunitFile('smoke', junit);

    const modes = await chooseModes(engine, mode);
    const scripts = modes.map((one) => join(ownLabs(), 'smoke', `${one}.replab`));
    const asked = askForLabs('run', scripts, { ...defaultLabOptions(), ci: true, engine, junit, keep });
    const { runAsked } = await import('./run-asked.ts');
    return await runAsked({ ...asked, keepsFailures: false }, context);
  },
});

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
