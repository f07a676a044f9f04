import { count } from '../../../lib/text.ts';
import { readCommandLine } from '../../cli/read-line.ts';
import type { CommandLine } from '../lab.ts';
import type { TaskLimits } from './task.ts';
import { respellNames } from '../../commands/respell-names.ts';
import { findSpelled, respellWords } from '../../../lib/spelling.ts';
import { withPasted } from '../../../lib/pasted.ts';

/*
 * A teacher's machine runs the lines that students hand in. So this file lists what an answer may contain, and refuses
 * everything else: a new command, option or setting is refused until it is added here. Add none that runs code, names a
 * file, a host or another cluster, starts a background process, saves a result, or replaces the cluster.
 */

const user = 'at region as guarantee wait show-epoch';
const writer = `${user} as-app`;

/** The commands that can be part of an answer, each with its options. */
const acting: Readonly<Record<string, string>> = {
  put: `${writer} w`,
  get: `${user} read r replicas all`,
  del: `${writer} w`,
  incr: writer,
  cas: `${writer} absent delete`,
  edit: writer,
  load: 'clients rate ops keys reads read w r repair region guarantee wait within settle',
  repair: '',
  node: 'region bandwidth force',
  kill: 'process wipe',
  stop: '',
  start: '',
  restart: '',
  pause: 'for',
  resume: '',
  skip: '',
  offline: '',
  online: '',
  partition: 'reset add for',
  cut: 'reset for',
  isolate: 'reset for',
  link: 'both delay jitter latency scale bandwidth loss duplicate reorder lane class add for',
  heal: '',
  lag: 'pause for',
  trap: 'nth match ending pipeline for',
  skew: 'offset drift monotonic-drift for',
  limit: 'for',
  disk: 'for',
  switchover: 'shard',
  failover: 'to kill-old shard',
  promote: 'shard force',
  topology: '',
  home: 'drain',
  set: 'preset',
  lost: 'restore limit',
  wait: 'shard after',
};

/** The commands that only look. They run in a student's session, and never when an answer is judged. */
const looking: Readonly<Record<string, string>> = {
  status: '',
  events: 'after node name',
  logs: 'lines',
  log: 'after limit discarded sizes totals shard',
  lost: 'limit',
  diff: 'limit',
  conflicts: 'open limit',
  hints: 'keys',
  ring: '',
  faults: '',
  check: 'as model',
  expect: '',
  modes: '',
  errors: '',
};

const optionsOfAll = 'json timeout';

const settings = [
  'sync ack on-sync-lost write-timeout sync-timeout failover election-timeout fencing lease catch read-level apply',
  'rejoin snapshot log-keep topology detection avoid homes offline forward-after max-skew',
  'w r read-repair anti-entropy sloppy sloppy-reads hint-ttl tombstones coordinator',
].flatMap((names) => names.split(' '));

export const answerBounds = { lines: 200, lineLength: 500, addedNodes: 3 } as const;
const loadBounds = { ops: 1000, clients: 16, keys: 1000 } as const;

export const answerVocabulary = { acting, looking, settings } as const;

/** These commands are part of an answer, but do not count for its limit. */
const free: readonly string[] = ['get', 'wait'];

export function countLimitedCommands(commands: readonly CommandLine[]): number {
  return commands.filter(({ words }) => !free.includes(words[0]!)).length;
}

/** The commands that the limits of a task can name. */
export const limitableCommands: readonly string[] = Object.keys(acting).filter((name) => name !== 'wait');

/** Each of these commands with one of its options, such as `kill --wipe`. A task can forbid these too. */
export const limitableOptions: readonly string[] = limitableCommands.flatMap((name) =>
  acting[name]!.split(' ').flatMap((option) => (option === '' ? [] : [`${name} --${option}`])),
);

export type AnswerLine =
  | { readonly kind: 'empty' }
  | { readonly kind: 'acts' | 'looks'; readonly command: CommandLine }
  | { readonly kind: 'refused'; readonly why: string };

/** Decides whether a line of a student may run. The reason for a refusal can quote the line. */
export function readAnswerLine(typed: string): AnswerLine {
  if (typed.length > answerBounds.lineLength)
    return refuse(`A line has at most ${answerBounds.lineLength} characters.`);
  if (/(?!\t)\p{Cc}/u.test(typed)) return refuse('A line cannot contain control characters.');
  const read = readCommandLine(typed);
  if ('why' in read) return refuse(read.why);
  if (read.words.length === 0) return { kind: 'empty' };
  const { text } = read;
  const words = respellNames(read.words);
  const command = { line: 1, text, words, negated: false, comment: null };
  if (words[0] === 'help' || (words.length === 2 && words[1] === '--help')) return { kind: 'looks', command };
  const whyNotReadOnly = findWordFault(words, looking);
  if (whyNotReadOnly === null || (words.length === 1 && ['set', 'topology'].includes(words[0]!)))
    return { kind: 'looks', command };
  if (Object.hasOwn(looking, words[0]!) && !Object.hasOwn(acting, words[0]!)) return refuse(whyNotReadOnly);
  const why = findWordFault(words, acting) ?? findValueFault(words);
  return why === null ? { kind: 'acts', command } : refuse(withPasted(why, text));
}

/** Whether a command changes nothing, whatever options it has. Some of these are no part of a task. */
export function onlyLooks([name = '', ...rest]: readonly string[]): boolean {
  const isListed = Object.hasOwn(looking, name) || ['help', 'ls', 'version', 'engines'].includes(name);
  return isListed && !rest.some((word) => /^--(?:restore|save)/.test(word));
}

/** Whether a line that begins with these words can run in a task with these limits. */
export function beginsAnswerLine(words: readonly string[], limits: TaskLimits): boolean {
  if (words[0] === 'help' || findWordFault(words, looking) === null) return true;
  const command = { line: 1, text: '', words, negated: false, comment: null };
  return findWordFault(words, acting) === null && findBrokenLimit([command], limits) === null;
}

function refuse(why: string): AnswerLine {
  return { kind: 'refused', why };
}

/** Treats every word that begins with a dash as an option, also where the parser would take it as a value. */
function findWordFault([name = '', ...rest]: readonly string[], table: typeof acting): string | null {
  if (!Object.hasOwn(table, name)) return `\`${name}\` is not one of the commands that an answer can use.`;
  const options = `${table[name]} ${optionsOfAll}`.trim().split(' ');
  const wrong = rest
    .filter((word) => word.startsWith('-') && !/^-\d/.test(word))
    .map((word) => word.split('=')[0]!)
    .find((word) => !options.some((option) => word === `--${option}`));
  if (wrong === undefined) return null;
  return `In an answer, \`${name}\` cannot have \`${wrong}\`. It can have --${options.join(', --')}.`;
}

function findValueFault(words: readonly string[]): string | null {
  if (words[0] === 'set') {
    const names = words.filter((word) => /^[^-].*=/.test(word)).map((word) => word.split('=')[0]!);
    const wrong = names.find((name) => findSpelled(name, settings) === null);
    return wrong === undefined ? null : `An answer cannot change the setting \`${wrong}\`.`;
  }
  if (words[0] !== 'load') return null;
  const parts = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : [word]));
  if (!parts.includes('--ops')) return 'In an answer, `load` needs --ops.';
  for (const [name, max] of Object.entries(loadBounds)) {
    const values = parts.flatMap((part, i) => (part === `--${name}` ? [parts[i + 1] ?? ''] : []));
    if (values.some((value) => !/^\d+$/.test(value) || Number(value) > max))
      return `In an answer, --${name} is a number up to ${max}.`;
  }
  return null;
}

/** Says in a sentence which limit these commands break; null if they break none. */
export function findBrokenLimit(commands: readonly CommandLine[], limits: TaskLimits): string | null {
  if (commands.length > answerBounds.lines) return `An answer has at most ${answerBounds.lines} lines.`;
  const names = commands.map(({ words }) => words[0]!).filter((name) => name !== 'wait');
  const withOptions = commands.flatMap(({ words: [name, ...rest] }) =>
    rest.map((word) => `${name} ${word.split('=')[0]}`),
  );
  const { allow, forbid } = limits;
  const wrong =
    names.find((name) => forbid.includes(name) || (allow !== null && !allow.includes(name))) ??
    withOptions.find((one) => forbid.includes(one));
  if (wrong !== undefined) return `This task does not allow \`${wrong}\`.`;
  if (countLimitedCommands(commands) > limits.commands)
    return `This task allows only ${count(limits.commands, 'command')}.`;
  const added = commands.filter(
    ({ words }) =>
      words[0] === 'node' && words.some((word) => findSpelled(respellWords(word), ['add']) !== null),
  );
  return added.length > answerBounds.addedNodes
    ? `An answer can add at most ${answerBounds.addedNodes} nodes.`
    : null;
}
