/** Runs the labs of the tour, and links their reports to each other and to the manual. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { findChallengeOfLab } from '../../src/app/commands/shared/lab-challenge.ts';
import { blocksOf, type Lab } from '../../src/app/lab/lab.ts';
import { readLab } from '../../src/app/lab/parse/read-lab.ts';
import { escapeMarkup } from '../../src/app/page/markup.ts';

const bin = join(import.meta.dirname, '../../bin');

export function readTourLab(nameOrFile: string): Lab {
  const file = nameOrFile.endsWith('.md') ? nameOrFile : `labs/${nameOrFile}.md`;
  return readLab(basename(file, '.md'), file, readFileSync(file, 'utf8'));
}

/** Throws at the first lab that does not pass. */
export async function writeTour(labs: readonly Lab[], out: string): Promise<void> {
  mkdirSync(join(out, 'tour'), { recursive: true });
  // Ctrl-C also reaches the running lab. The build waits until that has stopped, and then deletes its folder.
  const interruption = new AbortController();
  const interrupt = (): void => interruption.abort(new Error('it was interrupted.'));
  process.on('SIGINT', interrupt);
  const scratch = mkdtempSync(join(tmpdir(), 'rl-site-'));
  try {
    for (const [i, lab] of labs.entries()) {
      console.log(`Running lab ${i + 1} of ${labs.length}: ${lab.name}`);
      const report = await recordLab(lab, scratch).finally(() => interruption.signal.throwIfAborted());
      writeFileSync(join(out, 'tour', `${lab.name}.html`), addNavigation(report, lab, labs[i + 1]));
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true });
    process.off('SIGINT', interrupt);
  }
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
  const html = readFileSync(report, 'utf8');
  // After the lesson, the report of a task is about a file that the reader does not have.
  return replacePart(html, /<section class="timeline"[^]*?(?=<\/article>)/, (rest) =>
    isTask
      ? ''
      : `<details><summary>The full report of this run (shows the answers)</summary>${rest}</details>`,
  );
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

/** The ending is the last screen of the lesson, and also stands at the foot of the page. */
function addNavigation(report: string, lab: Lab, next: Lab | undefined): string {
  const onward =
    next === undefined
      ? 'The tour ends here. <a rel="next" href="../labs/index.html">See all labs</a>'
      : `Next: <a rel="next" href="${next.name}.html">${escapeMarkup(next.front.title)}</a>`;
  const challenge = findChallengeOfLab(lab.name);
  const build =
    challenge === undefined
      ? ''
      : `<p>Then <a href="../docs/challenges/${challenge}.html">build it yourself</a>: <code>replab challenge ${challenge}</code></p>`;
  const ending = `<div class="story"><p><b>${onward}</b></p>
    <p>This page is the recording of one run. To run the lab on a cluster of your own,
    <a href="../docs/install.html">install replab</a> and type:</p>
    <p><code>replab lab run ${lab.name}</code></p>${build}</div>`;
  const screen = `<section class="screen"><div class="place"><b>What next</b></div>${ending}</section>`;
  const links = '<a href="../index.html">Tour</a><a href="../docs/index.html">Manual</a>';
  let html = replacePart(report, /<\/header>/, (end) => links + end);
  html = replacePart(html, /class="lesson"[^]*?(?=<script)/, (screens) => screens + screen);
  return replacePart(html, /<\/main>/, (end) => `${end}<footer><h2>What next</h2>${ending}</footer>`);
}

function replacePart(html: string, part: RegExp, replace: (found: string) => string): string {
  if (!part.test(html)) throw new Error(`a report has no part that matches ${part}.`);
  return html.replace(part, replace);
}
