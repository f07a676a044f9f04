import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { defineCommand, type ValuesOf } from '../../cli/command.ts';
import { labActions, type LabAction, type LabAsked } from '../asked.ts';
import { labWords, labNames, ownLabs } from '../../commands/shared/lab-names.ts';
import { files, fixed, listOf } from '../../cli/completes.ts';
import { parseClusterEngine } from '../../commands/shared/nearest-cluster.ts';
import { type ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../cluster/user-files/read.ts';
import { lowerAscii } from '../../../lib/spelling.ts';
import { engineSpelling, type Spelling } from '../../cli/spellings.ts';
import { engineNames } from '../../../engines/engines.ts';
import {
  withCompletion,
  span,
  flag,
  integer,
  integerOr,
  notOneOf,
  optional,
  repeated,
  several,
  text,
  UsageError,
} from '../../cli/params.ts';

const engineList: Spelling = (typed, slot) =>
  typed.replaceAll(/[^,]+/g, (one) => engineSpelling(one.trim(), slot));

/** `Split_Brain` is the lab split-brain. A file keeps its name. */
const labName: Spelling = (typed, { before: [action] }) => {
  const isFile =
    action === 'grade' || action === 'new' || /[./]/.test(typed) || existsSync(matchExtension(`${typed}.md`));
  return isFile ? typed : lowerAscii(typed).replaceAll(/[_ ]/g, '-');
};

const labOptions = {
  dir: withCompletion(files, text('DIR', 'use the labs in this directory')),
  engine: withCompletion(listOf(...engineNames), {
    ...text(
      'NAMES',
      `${engineNames.join(', ')}, or NAME@VERSION; \`run\` accepts a comma-separated list`,
      parseEngines,
    ),
    spelling: engineList,
  }),
  coverage: flag("list: map the replication chapter's topics to labs"),
  tour: flag('status, next, list: only the tour, which takes about an hour'),
  all: flag('run: run all labs; list: list all labs, even if they do not fit the terminal'),
  repeat: integerOr('run: run each lab this many times', 1, 10_000, 1),
  jobs: integerOr('run, grade: process this many labs or files in parallel', 1, 64, 1),
  pace: span('run: pause this long between commands; excluded from --timeout', 0),
  keep: flag('run, step: keep events, logs and results, even if the lab passes'),
  'without-fix': flag('run: skip the fix; a lab whose check detects the problem then exits with 1'),
  'as-processes': flag('run: start a process for each command, as a shell does'),
  ci: flag('run: print plain lines, even in a terminal'),
  tap: flag('run: print the result in the Test Anything Protocol'),
  junit: withCompletion(files, text('FILE', 'run: also write the result to this file, as JUnit XML')),
  report: repeated(
    withCompletion(
      files,
      text('FILE', 'run: also write an HTML report (.html), or one scene as a slide (.svg); repeat for both'),
    ),
  ),
  scene: integer(
    'N',
    'run: the scene for --report FILE.svg; the default is the first with operations',
    1,
    10_000,
  ),
  handout: flag('show: print the Markdown file without its solutions, for students'),
  student: text(
    'NAME',
    'solve: your name; if omitted, replab prompts for it, or uses your login name in a script',
  ),
  from: withCompletion(files, text('FILE', 'solve: read your answers from this file')),
  out: withCompletion(files, text('FILE', 'solve: the file to submit; the default is LAB.STUDENT.json')),
  csv: flag('grade: print the table as CSV'),
};

type Flag = keyof typeof labOptions;
type LabOptions = ValuesOf<typeof labOptions>;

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
  summary: 'run a script of commands, or learn replication through guided labs',
  notes: [
    '`run FILE` runs a file of replab commands that begins with `up`, on a cluster of its own. `run FOLDER` runs the scripts in a folder and its subfolders, as a test suite.',
    "To learn, start with `next --tour`: the tour teaches the main ideas, and the other labs are its reference. `next` alone opens the first unfinished one of all labs. Press Enter at the end of a lab to continue with the next. Without a terminal, or with --json, `next` only prints the lab's name. `replab lab` alone, or `status`, shows your progress.",
    '`list` lists the labs. `run NAME` guides you through a lab. `step NAME` runs one command each time you press Enter, and accepts your own commands in between. `show NAME` prints a lab to read. `new NAME` creates a lab template, with questions and a task.',
    'A lab of the course first shows a problem, then solves it, and then checks that the problem is gone. It runs on its own cluster, which stops at the end.',
    "In CI, `run` prints a line for each command. Exit code 0: all checks passed. 1: a check failed. 2: not decided, because a fault had no effect or a load was too small. 3: a file has a mistake, such as a node that does not exist. 8: the machine failed, as with a full disk. If several labs run, the worst result counts. If a lab fails, or with --keep, replab keeps its events, logs and results, and prints where they are. If a task's check fails, its cluster's files are in the `task` subdirectory.",
    'With --engine, a lab runs on a real database, such as `redis` or `postgres@18`. `run` accepts several engines, and compares their measurements; in a terminal, it first asks the questions of the lab. `list --engine NAME` lists the labs for an engine.',
    '`solve NAME` asks the questions of a lab and gives you its tasks, which you answer with your own commands. It writes one file to submit. Try `replab lab solve exercise-single-leader`. Exit code 10: an answer is wrong or missing. 2: not decided.',
    '`grade FILE…` reruns submitted answers, and prints a table: `replab lab grade --dir my-labs handed-in/*.json`. Exit code 1: a file marks a wrong answer as correct, or cannot be graded. Otherwise 2 or 10, as for `solve`. See `replab help exercises`.',
    '`replab help writing-labs` explains how to write a script, and how it grows into a lab with questions.',
  ],
  args: {
    action: withCompletion(fixed(...labActions), {
      ...optional('ACTION', labActions.join(', ')),
      parse: ([word = 'status']: readonly string[]) => actionOf(word),
    }),
    names: withCompletion(labWords, {
      ...several('NAME', 'lab names, numbers, files or folders; for grade, the submitted files', false),
      spelling: labName,
    }),
  },
  options: labOptions,
  mainOptions: ['tour', 'engine', 'all', 'dir', 'ci', 'report'],
  examples: [
    { run: 'replab lab next --tour', does: 'start or continue the tour' },
    { run: 'replab lab list', does: 'list the labs, with their numbers' },
    { run: 'replab lab run leader-follower --ci', does: 'run a lab, with a line for each command' },
    { run: 'replab lab run crash.replab', does: 'run a script of your own, or a folder of scripts' },
    { run: 'replab lab next', does: 'take all labs in order' },
    { run: 'replab lab show leader-follower', does: 'print a lab to read' },
    {
      run: 'replab lab run topology-star --ci --pace 200ms',
      does: "pause between commands, to test the lab at a reader's pace",
    },
    {
      run: 'replab lab step leader-follower < /dev/null',
      does: 'run one command at each Enter (in a terminal, without `< /dev/null`)',
    },
    {
      run: 'replab lab show exercise-leaderless --handout',
      does: 'print the file of an exercise without its solutions',
    },
    { run: 'replab lab new my-lab', does: 'write my-lab.md, a small lab to use as a template' },
    {
      run: 'replab lab list --coverage',
      does: 'show which labs cover each topic of the replication chapter',
    },
  ],
  ofOthers: true,
  goesOn: 'The cluster of a lab ends with it. Finished labs stay done.',
  unwindMs: 20_000,
  async run(context, { args: { action, names }, options }) {
    const asked = askForLabs(action, names, options);
    checkAsked(asked, options);
    // The help and the completion load this file too, and need none of the code that runs a lab.
    const { runAsked } = await import('./run-asked.ts');
    return await runAsked(asked, context);
  },
});

/** The values of the options if none is given. */
export function defaultLabOptions(): LabOptions {
  const values = Object.entries(labOptions).map(([name, option]) => [name, option.parse(undefined)]);
  return Object.fromEntries(values) as LabOptions;
}

export function askForLabs(action: LabAction, names: readonly string[], options: LabOptions): LabAsked {
  return {
    action,
    names,
    ...options,
    engines: [...new Set(options.engine?.split(','))],
    paceMs: options.pace,
    keepsFailures: true,
    withoutFix: options['without-fix'],
    asProcesses: options['as-processes'],
  };
}

function parseEngines(given: string): string {
  return given.split(',').map(parseClusterEngine).join(',');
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
  options: LabOptions,
): void {
  const defaults = defaultLabOptions();
  const isGiven = (name: Flag): boolean => !isDeepStrictEqual(options[name], defaults[name]);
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
    throw usage('The name of the lab is missing: add a NAME, a FILE, or --all.');
}

function usage(message: string): ReplabError {
  return usageError('lab', message);
}
