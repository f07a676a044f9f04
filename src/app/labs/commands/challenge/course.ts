/** The list of the course, the page of a challenge, and the runs that earn a pass. */
import { readFileSync } from 'node:fs';
import { ownFile } from '../../../../cluster/os/own-files.ts';
import { advise, type Advice } from '../../../../lib/advice.ts';
import { fold, textWidth } from '../../../../lib/fold.ts';
import { courseChallenges, type CourseChallenge } from '../../../../verify/challenges/course.ts';
import { maelstromWorkloads } from '../../../../verify/workloads/messages/message-workloads.ts';
import type { Context, DocumentResult } from '../../../cli/command.ts';
import { table, type TableCell } from '../../../text/table.ts';
import { readPasses, savePass } from '../../challenges/passes.ts';
import type { FinishedChallenge } from '../../challenges/text.ts';

const runsPerPass = 3;

export function listCourse(root: string): DocumentResult {
  const passes = readPasses(root);
  const challenges = courseChallenges.map(({ name, summary, lab }, i) => ({
    number: i + 1,
    name,
    summary,
    lab,
    passed: passes[name] ?? null,
  }));
  const done = challenges.filter(({ passed }) => passed !== null).length;
  const workloads = maelstromWorkloads.map(({ name, summary }) => ({ name, summary }));
  const rows = challenges.map(({ number, name, summary, passed }): readonly TableCell[] => [
    String(number),
    name,
    passed === null ? 'open' : { text: 'passed', paint: 'good' },
    summary,
  ]);
  const json = { schema: 'replab.challenges/1', challenges, next: findOpen(root), workloads };
  const others = `These workloads take the options of \`maelstrom test\`: ${workloads.map(({ name }) => name).join(', ')}.`;
  return {
    kind: 'document',
    json,
    text: (style, columns) =>
      [
        `Write your own node: you have passed ${done} of ${challenges.length} challenges.`,
        table(['', 'CHALLENGE', 'STATE', 'YOU BUILD'], rows, style),
        fold(others, textWidth(columns)).join('\n'),
      ].join('\n\n'),
    next: [...(done === 0 ? [advise('challenge', null, ['new', 'node.py'])] : []), ...adviseOpen(root)],
  };
}

export function showPage({ name, lab }: CourseChallenge): DocumentResult {
  const markdown = readFileSync(ownFile(`docs/challenges/${name}.md`), 'utf8');
  const json = { schema: 'replab.challenge-page/1', challenge: name, lab, markdown };
  return { kind: 'document', json, text: () => markdown, isMarkdown: true };
}

/** Returns the first run that does not pass, or else the last. */
export async function repeatAttempt(
  runs: number,
  seed: number,
  attempt: (seed: number) => Promise<FinishedChallenge>,
): Promise<FinishedChallenge> {
  let finished = await attempt(seed);
  for (let done = 1; done < runs && finished.verdict === 'passed'; done += 1)
    finished = await attempt(seed + done);
  return finished;
}

/** One run can miss a race, so a pass needs several. A given seed repeats one run, and earns no pass. */
export async function earnPass(
  { root, isSeedGiven, rng: { seed } }: Context,
  program: string,
  attempt: (seed: number) => Promise<FinishedChallenge>,
): Promise<{ readonly finished: FinishedChallenge } & Pick<DocumentResult, 'note' | 'next'>> {
  const finished = await repeatAttempt(isSeedGiven === true ? 1 : runsPerPass, seed, attempt);
  if (finished.verdict === 'passed' && isSeedGiven === true)
    return { finished, note: () => `This was one run. A pass takes ${runsPerPass}: leave out --seed.` };
  if (finished.verdict !== 'passed') return { finished };
  const { name } = finished.challenge;
  const problem = savePass(root, name, { program, seed, at: new Date().toISOString() });
  const next = adviseOpen(root, name);
  const ending = next.length === 0 ? ' You have passed all challenges of the course.' : '';
  return { finished, note: () => problem ?? `All ${runsPerPass} runs have passed.${ending}`, next };
}

/** The first challenge without a pass. `passed` has one, even if it could not be stored. */
function findOpen(root: string, passed?: string): string | null {
  const passes = readPasses(root);
  return courseChallenges.find(({ name }) => name !== passed && passes[name] === undefined)?.name ?? null;
}

function adviseOpen(root: string, passed?: string): readonly Advice[] {
  const open = findOpen(root, passed);
  return open === null ? [] : [advise('challenge', null, [open])];
}
