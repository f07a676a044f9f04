import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { defineCommand, labActions, type LabAction, type LabAsked } from '../command.ts';
import { files, fixed, labWords, listOf } from '../shared/completes.ts';
import { labNames, ownLabs } from '../shared/lab-names.ts';
import { type ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { engineNames } from '../../../engines/engines.ts';
import {
  withCompletion,
  span,
  flag,
  integer,
  integerOr,
  notOneOf,
  optional,
  parseWordOf,
  repeated,
  several,
  text,
  UsageError,
} from '../params.ts';

const labOptions = {
  dir: withCompletion(files, text('DIR', 'use the labs in this folder')),
  engine: withCompletion(
    listOf(...engineNames),
    text('NAMES', `${engineNames.join(', ')}; run: several, with commas`, parseEngines),
  ),
  coverage: flag('list: show which lab explains which topic of the chapter on replication'),
  tour: flag('status, next, list: only the short tour, which takes about an hour'),
  all: flag('run: run all labs; list: list all labs, even if they do not fit the terminal'),
  repeat: integerOr('run: run each lab this many times', 1, 10_000, 1),
  jobs: integerOr('run, grade: work on this many labs or files at the same time', 1, 64, 1),
  pace: span('run: wait this long between commands, as a reader does; --timeout does not count it', 0),
  keep: flag('run, step: keep events, logs and results, even if the lab passes'),
  'without-fix': flag(
    'run: leave out the commands that solve the problem; the lab must then fail with exit code 1',
  ),
  'as-processes': flag('run: start a process for each command, as a shell does'),
  ci: flag('run: print lines, even in a terminal'),
  tap: flag('run: print the result in the Test Anything Protocol'),
  junit: withCompletion(files, text('FILE', 'run: also write the result to this file, as JUnit XML')),
  report: repeated(
    withCompletion(
      files,
      text(
        'FILE',
        'run: also write the run as a page (.html), or one scene as a slide (.svg); give it twice for both',
      ),
    ),
  ),
  scene: integer(
    'N',
    'run: the scene for --report FILE.svg; the default is the first with operations',
    1,
    10_000,
  ),
  handout: flag('show: print the Markdown file without its solutions, for students'),
  student: text('NAME', 'solve: your name; without it, a terminal asks, and a script has your login name'),
  from: withCompletion(files, text('FILE', 'solve: read the lines that you would type from this file')),
  out: withCompletion(files, text('FILE', 'solve: the file to hand in; the default is LAB.STUDENT.json')),
  csv: flag('grade: print the table as CSV'),
};

type Flag = keyof typeof labOptions;

/** The options that only some actions accept. */
const flagsOf: Readonly<Record<LabAction, readonly Flag[]>> = {
  status: ['tour'],
  next: ['tour'],
  list: ['engine', 'coverage', 'tour', 'all'],
  show: ['engine', 'handout'],
  run: [
    'engine',
    'all',
    'repeat',
    'jobs',
    'pace',
    'keep',
    'without-fix',
    'as-processes',
    'ci',
    'tap',
    'junit',
    'report',
    'scene',
  ],
  step: ['engine', 'keep'],
  solve: ['student', 'from', 'out'],
  grade: ['jobs', 'csv'],
  new: [],
};

export const labCommand = defineCommand({
  name: 'lab',
  summary: 'learn an idea of replication: predict what a cluster does, run it, and read why',
  notes: [
    '`next` opens the first lab of the course that you have not done, and Enter at its end opens the one after it. Without a terminal, or with --json, it only names that lab. `replab lab` alone, or `status`, shows how far you are.',
    '`list` lists the labs. `run NAME` goes through a lab with you. `step NAME` runs one command each time you press Enter, and commands of your own in between. `show NAME` prints a lab to read. `new NAME` writes a file for a lab of your own, with questions and a task.',
    'A lab first shows a problem, then solves it, and then checks that the problem is gone. It runs on its own cluster, which stops at the end.',
    'In CI, `run` prints a line for each command. Exit code 0: everything was as the lab expects. 1: something was not. 2: it cannot be told, because a fault hit no data or a load was too small. 3: a file is no valid lab. If several labs run, the worst result counts. If a lab fails, or with --keep, replab keeps its events, logs and results, and prints where they are. If the check of a task fails, the files of its cluster are in the folder `task` there.',
    'With --engine, a lab runs on a real database. `run` takes several engines, and prints the measured values side by side. `list --engine NAME` lists the labs for an engine.',
    '`solve NAME` asks the questions of a lab and gives you its tasks, which you answer with your own commands. It writes one file to hand in. Try `replab lab solve exercise-single-leader`. Exit code 10: an answer is wrong or missing. 2: replab cannot tell.',
    '`grade FILE…` runs the answers in such files again, and prints a table: `replab lab grade --dir my-labs handed-in/*.json`. Exit code 1: a file calls a wrong answer right, or cannot be graded. Otherwise 2 or 10, as for `solve`. `replab help exercises` says more.',
    'A lab is a Markdown file. `replab help writing-labs` explains how to write one.',
  ],
  args: {
    action: withCompletion(fixed(...labActions), {
      ...optional('ACTION', labActions.join(', ')),
      parse: ([word = 'status']: readonly string[]) => actionOf(word),
    }),
    names: withCompletion(
      labWords,
      several('NAME', 'names or numbers of labs, or files; grade: the files that students handed in', false),
    ),
  },
  options: labOptions,
  examples: [
    { run: 'replab lab next', does: 'start the course, or go on with it' },
    { run: 'replab lab next --tour', does: 'take only the main labs' },
    { run: 'replab lab list', does: 'list the labs, with their numbers' },
    { run: 'replab lab show leader-follower', does: 'print a lab to read' },
    { run: 'replab lab run leader-follower --ci', does: 'run a lab, with a line for each command' },
    {
      run: 'replab lab run topology-star --ci --pace 200ms',
      does: 'wait between the commands, to test that the lab does not depend on a quick reader',
    },
    {
      run: 'replab lab step leader-follower < /dev/null',
      does: 'run one command at each Enter (in a terminal, without `< /dev/null`)',
    },
    {
      run: 'replab lab show exercise-leaderless --handout',
      does: 'print the file of an exercise without its solutions',
    },
    { run: 'replab lab new my-lab', does: 'write my-lab.md, a small lab that you can change' },
    {
      run: 'replab lab list --coverage',
      does: 'list the topics of the chapter on replication, and the labs that explain them',
    },
  ],
  ofOthers: true,
  goesOn: 'The cluster of a lab ends with it. Finished labs stay done.',
  unwindMs: 20_000,
  run(context, { args: { action, names }, options }) {
    const asked: LabAsked = {
      action,
      names,
      ...options,
      engines: [...new Set(options.engine?.split(','))],
      paceMs: options.pace,
      withoutFix: options['without-fix'],
      asProcesses: options['as-processes'],
    };
    checkAsked(asked, options);
    return Promise.resolve({ kind: 'lab', context, asked });
  },
});

function parseEngines(given: string): string {
  return given
    .split(',')
    .map(parseWordOf(...engineNames))
    .join(',');
}

function actionOf(word: string): LabAction {
  const action = labActions.find((one) => one === word);
  if (action !== undefined) return action;
  const { message, words } = notOneOf(labActions);
  if (word === 'report') throw new UsageError(message, words, 'run NAME --report FILE');
  if (word === 'tour') throw new UsageError(message, words, 'next --tour');
  const isLab = /^\d+$/.test(word) || labNames(ownLabs()).includes(word);
  throw new UsageError(message, words, isLab ? `run ${word}` : null);
}

function checkAsked(
  { action, names, all, engines, coverage, tour, dir, report, junit }: LabAsked,
  options: Readonly<Record<Flag, unknown>>,
): void {
  const isGiven = (name: Flag): boolean =>
    !isDeepStrictEqual(options[name], labOptions[name].parse(undefined));
  const given = (Object.keys(options) as Flag[]).filter((name) => isGiven(name));
  const wrong = given.find(
    (name) => Object.values(flagsOf).flat().includes(name) && !flagsOf[action].includes(name),
  );
  if (wrong !== undefined) throw usage(`--${wrong} is no option of \`lab ${action}\`.`);
  if (action !== 'run' && engines.length > 1) throw usage(`\`lab ${action}\` takes one engine.`);
  if (coverage && engines.length > 0) throw usage('Give --coverage or --engine, not both.');
  if (junit !== null && report.some((file) => resolve(file) === resolve(junit)))
    throw usage('--report and --junit name the same file. Give each its own.');
  if (coverage && tour) throw usage('Give --coverage or --tour, not both.');
  if (dir !== null && (tour || action === 'status' || action === 'next'))
    throw usage('The course and the tour have only the labs that come with replab. Leave out --dir.');
  if (['status', 'next', 'list'].includes(action) && names.length > 0)
    throw usage(`\`lab ${action}\` takes no names.`);
  if (['show', 'step', 'solve', 'new'].includes(action) && names.length !== 1)
    throw usage(`\`lab ${action}\` takes the name of one lab.`);
  if (action === 'grade' && names.length === 0)
    throw usage('The files are missing: name the files that `lab solve` wrote.');
  if (action === 'run' && all && names.length > 0) throw usage('Name labs, or give --all, not both.');
  if (action === 'run' && !all && names.length === 0)
    throw usage('The name of the lab is missing: add a NAME, or --all.');
}

function usage(message: string): ReplabError {
  return usageError('lab', message);
}
