import { join } from 'node:path';
import { engineWords } from '../../../engines/engine-names.ts';
import { modeNames } from '../../../replication/modes.ts';
import { defineCommand } from '../../cli/command.ts';
import { choice, flag, text, withCompletion } from '../../cli/params.ts';
import { files, fixed } from '../../cli/completes.ts';
import { parseEngineWord } from '../../commands/shared/engine-option.ts';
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
    const { runSmoke } = await import('../smoke/run-smoke.ts');
    const asked = askForLabs('run', [], { ...defaultLabOptions(), ci: true, engine, junit, keep });
    return await runSmoke(asked, mode, context);
  },
});
