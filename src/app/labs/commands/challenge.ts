import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { beginJunitFile, writeOutput } from '../../../cluster/user-files/replace.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { quoteLiterally, quoteWord } from '../../../lib/shell-words.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import { courseChallenges } from '../../../verify/challenges/course.ts';
import { maelstromWorkloads } from '../../../verify/workloads/messages/message-workloads.ts';
import { verdictExits } from '../../commands/checks/check.ts';
import { refuseProgramInLab } from '../../commands/clusters/setup-command.ts';
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { flag, optional, several, text, withCompletion } from '../../cli/params.ts';
import { files, fixed } from '../../cli/completes.ts';
import { earnPass, listCourse, repeatAttempt, showPage } from './challenge/course.ts';
import {
  buildChallenge,
  maelstromOptions,
  refusedOptions,
  type MaelstromValues,
} from './challenge/options.ts';
import {
  describeChallenge,
  drawWitness,
  formatChallengeJunit,
  listBegunFaults,
  type FinishedChallenge,
} from '../challenges/text.ts';
import { requireUserProgram } from '../../commands/shared/program/user-program.ts';

const workloadNames = maelstromWorkloads.map(({ name }) => name);
const courseNames = courseChallenges.map(({ name }) => name);

export const challengeCommand = defineCommand({
  name: 'challenge',
  summary: 'test your own node under load and faults',
  notes: [
    'Each node runs your program, which reads and prints the JSON lines of Maelstrom. `replab help own-nodes` describes the messages. Exit 0: passed. Exit 1: failed. Exit 2: not decided.',
    `The course has seven challenges: ${courseNames.join(', ')}. \`replab challenge\` lists them with your progress. A name without a program prints the page of that challenge. \`new FILE\` writes a starter in TypeScript (.ts) or Python (.py). \`replab help challenges\` says more.`,
    `Workloads:\n${maelstromWorkloads.map(({ name, summary }) => `  ${name}\n      ${summary}`).join('\n')}`,
    'The options of a workload have the names and units of `maelstrom test`; the course takes none of them. A pass of the course takes three runs. --seed makes one run, with the same faults each time; the timing of real processes still differs.',
  ],
  args: {
    what: withCompletion(
      fixed('new', ...courseNames, ...workloadNames),
      optional('WHAT', 'a challenge of the course, a workload, or `new`'),
    ),
    command: withCompletion(
      files,
      several('COMMAND', 'your program and its arguments, after --; new: the file', false),
    ),
  },
  options: {
    workload: {
      ...withCompletion(fixed(...workloadNames), text('NAME', 'the workload, in place of WHAT')),
      short: 'w',
    },
    bin: withCompletion(files, text('FILE', 'your program, in place of COMMAND')),
    ...maelstromOptions,
    'log-stderr': flag('print the standard error of all nodes after each run'),
    junit: withCompletion(files, text('FILE', 'write the result as JUnit XML')),
    report: withCompletion(files, text('FILE', 'write an HTML report to this file, even if the run passes')),
  },
  refusedOptions,
  mainOptions: ['nodes', 'time-limit', 'rate', 'nemesis', 'report'],
  examples: [
    { run: 'replab challenge', does: 'list the challenges, with your progress' },
    { run: 'replab challenge new node.py', does: 'write a starter in Python' },
    { run: 'replab challenge one-node', does: 'read the goal and the hints of the first challenge' },
    {
      run: 'replab challenge echo --node-count 1 --time-limit 2 -- python3 node.py',
      does: 'test the starter with the simplest workload',
    },
  ],
  endless: () => true,
  removesCluster: () => true,
  goesOn:
    'The challenge has no verdict, and its cluster ends with it. A page of --report shows an earlier run.',
  unwindMs: 10_000,
  async run(context, { args, options }) {
    // `maelstrom test -w echo` carries over with or without the word `test`.
    const words = [args.what ?? [], args.command].flat();
    const [name, ...command] =
      options.workload === null ? words : [options.workload, ...words.slice(words[0] === 'test' ? 1 : 0)];
    if (options.workload !== null && [...courseNames, ...workloadNames].includes(words[0]!))
      throw usageError('challenge', `Give ${words[0]} or -w ${options.workload}, not both.`);
    const ofCourse = courseChallenges.find((one, i) => one.name === name || String(i + 1) === name);
    const refuseOptions = (names: readonly string[], why: string): void => {
      const given = Object.entries(options).find(
        ([one, value]) => value !== null && value !== false && names.includes(one),
      );
      if (given !== undefined) throw usageError('challenge', `--${given[0]} does not fit: ${why}.`);
    };
    if (ofCourse !== undefined)
      refuseOptions(
        Object.keys(maelstromOptions),
        `${name} always has the same setting, so that a pass means one thing`,
      );
    const isPage = ofCourse !== undefined && command.length === 0 && options.bin === null;
    if (name === undefined || name === 'new' || isPage) {
      refuseOptions(Object.keys(options), 'it is for a run, which needs a challenge and your program');
      if (name === 'new') return (await import('./challenge/starter.ts')).writeStarter(command);
      return ofCourse === undefined ? listCourse(context.root) : showPage(ofCourse);
    }
    refuseProgramInLab(context, 'challenge', '`challenge`');
    const { report, junit } = options;
    await prepareFiles(report, junit);
    const challenge = ofCourse ?? chooseWorkload(name, options);
    const program = chooseCommand(name, command, options.bin);
    const { attemptChallenge } = await import('../challenges/attempt.ts');
    const { createChallengeHost } = await import('./challenge/create-host.ts');
    const attempt = (seed: number): Promise<FinishedChallenge> => {
      const again = formatRepeat(context, seed, name, command);
      const host = createChallengeHost(context, program, seed, options['log-stderr']);
      return attemptChallenge(host, { challenge, report, again });
    };
    const runs = options['test-count'] ?? 1;
    const { finished, ...recorded } =
      ofCourse === undefined
        ? { finished: await repeatAttempt(runs, context.rng.seed, attempt) }
        : await earnPass(context, program, attempt);
    if (junit !== null)
      await writeOutput('challenge', junit, 'JUnit report', formatChallengeJunit(finished), context.signal);
    if (runs > 1 && finished.verdict === 'passed')
      return { ...toDocument(finished), note: () => `All ${runs} runs have passed.` };
    return { ...toDocument(finished), ...recorded };
  },
});

/** A wrong path fails before the run, and no old result stays for a CI server to show. */
async function prepareFiles(report: string | null, junit: string | null): Promise<void> {
  if (junit !== null) beginJunitFile('challenge', junit);
  if (report !== null)
    (await import('../../commands/shared/report-file.ts')).requireReportFiles('challenge', [report], null);
}

function chooseWorkload(name: string, options: MaelstromValues): Challenge {
  const workload = maelstromWorkloads.find((one) => one.name === name);
  if (workload !== undefined) return buildChallenge(workload, options);
  const known = `the workloads are: ${workloadNames.join(', ')}.`;
  if (name === 'kafka')
    throw usageError('challenge', `replab has no checker for the offsets of the workload kafka; ${known}`);
  const guess = didYouMean(closestWord(name, ['new', ...courseNames, ...workloadNames]));
  throw usageError(
    'challenge',
    `There is no challenge ${JSON.stringify(name)}; the course has ${courseNames.join(', ')}; ${known}${guess}`,
  );
}

/** Returns a line of the shell. One word with blanks that names no file is such a line already, as in `up --program`. */
function chooseCommand(name: string, command: readonly string[], bin: string | null): string {
  if (bin !== null && command.length > 0)
    throw usageError('challenge', 'Give your program after -- or with --bin, not both.');
  const words = bin === null ? command : [existsSync(bin) ? resolve(bin) : bin];
  if (words.length === 0)
    throw usageError('challenge', `Name your program: \`replab challenge ${name} -- python3 node.py\`.`);
  if (bin === null && words.length === 1 && /\s/.test(words[0]!) && !existsSync(words[0]!)) return words[0]!;
  requireUserProgram(words[0]!);
  return words.map(quoteLiterally).join(' ');
}

/** The repeated run must not replace the files of this one. */
function formatRepeat({ typed }: Context, seed: number, name: string, command: readonly string[]): string {
  const options = Object.entries(typed?.options ?? {})
    .filter(
      ([option]) => !['workload', 'junit', 'report', 'seed', 'test-count', 'log-stderr'].includes(option),
    )
    .flatMap(([option, values]) => values.flatMap((value) => [`--${option}`, value]));
  const words = [
    name,
    ...options,
    '--seed',
    String(seed),
    ...(command.length === 0 ? [] : ['--', ...command]),
  ];
  return `${typed?.calledAs() ?? 'replab'} challenge ${words.map(quoteWord).join(' ')}`;
}

function toDocument(finished: FinishedChallenge): DocumentResult {
  const { challenge, verdict, decisive, demands, culprit, figures, output, dir, page } = finished;
  const { seed, again, tookMs } = finished;
  const { name, workload, nodes, clients, ratePerS, forMs, network } = challenge;
  const json = {
    schema: 'replab.challenge/1',
    challenge: name,
    verdict,
    promise: decisive?.name ?? null,
    sentence: decisive?.sentence ?? null,
    hints: decisive?.hints ?? [],
    lanes: decisive === null ? [] : drawWitness(decisive),
    meanwhile: finished.meanwhile,
    promises: demands.map((one) => ({ name: one.name, verdict: one.verdict })),
    setting: { workload: workload.name, nodes, clients, ratePerS, forMs, network },
    culprit,
    figures,
    output,
    dir,
    page,
    seed,
    faults: listBegunFaults(finished),
    scenarios: finished.scenarios,
    again,
    tookMs,
  };
  return {
    kind: 'document',
    json,
    text: (style, columns) => describeChallenge(finished, style, columns),
    exit: verdictExits[decisive?.verdict ?? 'valid'],
  };
}
