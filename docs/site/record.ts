/** Runs the labs, and writes the report of each as its page. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { blocksOf, type Lab } from '../../src/app/lab/lab.ts';
import type { LabPage } from './lab-pages.ts';
import { convertReport } from './report-to-page.ts';

const bin = join(import.meta.dirname, '../../bin');
/** Labs measure times, so more clusters at once would disturb each other on a small machine. */
const parallelLabs = 2;

/** Throws if a lab does not pass. No lab starts after that, and those that run come to their end first. */
export async function writeLabPages(pages: readonly LabPage[], out: string): Promise<void> {
  // Ctrl-C also reaches the running labs. The build waits until these have stopped, and then deletes their folder.
  const failure = new AbortController();
  const interrupt = (): void => failure.abort(new Error('it was interrupted.'));
  process.on('SIGINT', interrupt);
  const scratch = mkdtempSync(join(tmpdir(), 'rl-site-'));

  // The workers share one iterator, so each lab goes to one of them.
  const queue = pages.entries();
  const work = async (): Promise<void> => {
    for (const [i, page] of queue) {
      if (failure.signal.aborted) return;
      console.log(`Running lab ${i + 1} of ${pages.length}: ${page.lab.name}`);
      const report = await recordLab(page.lab, scratch);
      const file = join(out, page.url);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, convertReport(report, page, pages));
    }
  };
  const workers = Array.from({ length: parallelLabs }, () =>
    work().catch((error: unknown) => failure.abort(error)),
  );
  await Promise.all(workers);

  rmSync(scratch, { recursive: true, force: true });
  process.off('SIGINT', interrupt);
  failure.signal.throwIfAborted();
}

/** Returns the report. A lab that is only a task has no steps, so its solution runs in its place. */
async function recordLab(lab: Lab, scratch: string): Promise<string> {
  const [report, solved] = [join(scratch, `${lab.name}.html`), join(scratch, `${lab.name}.md`)];
  const isTask = blocksOf(lab).length === 0;
  if (isTask) writeFileSync(solved, formatSolutionLab(lab));
  const target = isTask ? solved : lab.file.replace(/^labs\/([\w-]+)\.md$/, '$1');
  // With its folder on the PATH, replab calls itself `replab` on the page.
  const { failed, all } = await execa(
    join(bin, 'replab'),
    ['lab', 'run', target, '--ci', '--report', report],
    {
      env: { PATH: `${bin}:${process.env['PATH']}` },
      all: true,
      reject: false,
    },
  );
  if (failed) throw new Error(`the lab ${lab.name} did not pass.\n\n${all}`);
  return readFileSync(report, 'utf8');
}

/** A lab that poses the task, gives its hints, plays its solution one command at a time, and checks its goal. */
function formatSolutionLab({ name, source, front, tasks: [task] }: Lab): string {
  const solution = task?.examples.find(({ mark }) => mark === 'solution')?.commands;
  if (task === undefined || solution === undefined) throw new Error(`${name} has no steps and no solution.`);
  // The page has no prompt at which to type `again`.
  const hints = task.hints.filter((hint) => !hint.includes('`again`'));
  return [
    /^---\n[^]*?\n---\n/.exec(source)![0],
    `# ${front.title}\n\n**${task.title}.** ${task.brief}\n`,
    'In a terminal, you type the commands on a live cluster. Here, work out your answer, and then press Next for hints and a solution.\n',
    '```replab weak\n# This is the cluster at the start.',
    ...task.setUp.map(({ text }) => text),
    '```\n',
    ...hints.map((hint) => `**Hint:** ${hint}\n`),
    '## A solution\n\n```replab fix',
    ...solution.map(({ text }, i) => `# Command ${i + 1} of ${solution.length}:\n${text}`),
    '```\n\n```replab\n# set-up:',
    ...task.goal.map(({ text }) => text),
    '```\n\n## The goal is reached\n\nreplab has checked the cluster after these commands:\n',
    ...task.goal.flatMap(({ comment }) => (comment === null ? [] : `- ${comment}`)),
  ].join('\n');
}
