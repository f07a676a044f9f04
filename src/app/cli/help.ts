import type { Command, Example, Option } from './command.ts';
import { commandNames, commands, groups, type CommandName } from '../commands/commands.ts';
import type { Style } from '../../lib/style.ts';
import { readAllTopics } from './topics.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { fold, foldLine } from '../../lib/fold.ts';
import { typedAs } from './called-as.ts';
import { globalsOfCommand, type GlobalOption } from './global-options.ts';
import { usageLine } from './usage-line.ts';
import { groupModeOptions, listModesFor, listWordLimits } from './mode-help.ts';
import { capitalize, count } from '../../lib/text.ts';

/** The layout of help: its style, its width, and how command lines begin (see `called-as.ts`). */
export interface HelpLayout {
  readonly style: Style;
  readonly width: number;
  readonly called: string;
}

type Row = readonly [label: string, text: string];

/** The short texts are those of `--help`, and the full ones those of `help COMMAND` and `help --all`. */
export async function formatHelp(
  name: CommandName | null,
  isFull: boolean,
  page: HelpLayout,
): Promise<string> {
  if (name === null) return isFull ? await generalHelp(page) : overviewHelp(page);
  return (isFull ? commandHelp : shortCommandHelp)(await commands[name].load(), page);
}

const maxShortExamples = 3;

/** About one screen: the first examples, and the main options. */
function shortCommandHelp(command: Command, page: HelpLayout): string {
  const { name, options, mainOptions = Object.keys(options) } = command;
  const hidden = Object.keys(options).length - mainOptions.length;
  const rest = hidden === 0 ? 'the details' : `the details, ${count(hidden, 'more option')}`;
  return joinParts([
    ...headParts(command, page),
    examplesSection(command.examples.slice(0, maxShortExamples), page),
    argumentsSection(command, page),
    section(hidden === 0 ? 'Options' : 'Main options', ownOptionRows(command, mainOptions), page),
    foldAt(
      typedAs(`\`replab help ${name}\` has ${rest} and the global options, such as --json.`, page.called),
      0,
      page.width,
    ),
  ]);
}

/** All that a command declares. */
export function commandHelp(command: Command, page: HelpLayout): string {
  return joinParts([
    ...headParts(command, page),
    examplesSection(command.examples, page),
    ...(command.notes ?? []).map((note) =>
      typedAs(note, page.called)
        .split('\n')
        .flatMap((line) => foldLine(line, page.width))
        .join('\n'),
    ),
    argumentsSection(command, page),
    ...optionSections(command, page),
    globalSection(page, command),
  ]);
}

function joinParts(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

function headParts(command: Command, { style, width, called }: HelpLayout): readonly string[] {
  const modes = listModesFor(command.name);
  return [
    `${style.bold(typedAs('replab ', called))}${usageLine(command)}`,
    foldAt(capitalize(`${command.summary}.`), 0, width),
    modes === null ? '' : foldAt(`On the built-in nodes, it needs the mode ${modes.join(' or ')}.`, 0, width),
  ];
}

function argumentsSection({ name, args }: Command, page: HelpLayout): string {
  const rows = Object.values(args).map(({ placeholder, summary }): Row => [
    placeholder,
    `${summary}${markModes(`${name} ${placeholder}`)}`,
  ]);
  return section('Arguments', rows, page);
}

function ownOptionRows(command: Command, names: readonly string[]): readonly Row[] {
  const ofCommand = markModes(command.name);
  const hasOneMode = listModesFor(command.name)?.length === 1;
  return names.map((name) =>
    optionRow(name, command.options[name]!, hasOneMode ? '' : markModes(`--${name}`).replace(ofCommand, '')),
  );
}

function optionSections(command: Command, page: HelpLayout): readonly string[] {
  const grouped = groupModeOptions(command.takesModeOptions);
  const names = new Set(grouped.flatMap(({ options }) => options.map(({ name }) => name)));
  const own = ownOptionRows(
    command,
    Object.keys(command.options).filter((name) => !names.has(name)),
  );
  return [
    section('Options', own, page),
    ...grouped.map(({ title, options, shared }) =>
      section(title, [...shared, ...options.map((one) => optionRow(one.name, one))], page),
    ),
  ];
}

function optionRow(name: string, option: Omit<Option<unknown>, 'parse'>, mark = ''): Row {
  const { placeholder, summary, fallback } = option;
  const hasDefault = fallback !== null && fallback !== '0ms' && placeholder !== null;
  return [labelOption(name, option), `${summary}${hasDefault ? ` (default ${fallback})` : ''}${mark}`];
}

function markModes(word: string): string {
  const limits = listWordLimits(word);
  const modes = listModesFor(word);
  const marks = modes === null ? limits : [modes.join(', '), ...limits];
  return marks.length === 0 ? '' : ` (${marks.join('; ')})`;
}

/** The uses of replab with their main commands, and where the rest is. */
export const overview: Readonly<Record<string, readonly Row[]>> = {
  'Break a cluster': [
    ['up, down', 'start or remove a cluster; try --mode or --engine'],
    ['watch, status, diff', 'see leaders, replication lag and divergence'],
    ['put, get, sql, load', 'write and read data, or generate load'],
    ['kill, partition, lag', 'crash a node, split the network, or delay replicas'],
    ['failover, start, heal', 'promote a follower, restart nodes, or remove faults'],
  ],
  'Scripts, labs and CI': [
    ['lab run FILE', 'run a file of these commands on a cluster of its own'],
    ['lab next --tour', 'learn replication in a guided tour of about an hour'],
    ['lab list', 'list all labs, to look up a topic'],
    ['challenge', 'write your own node, and test it under faults'],
    ['smoke', 'run a smoke test of all three modes, for CI'],
  ],
  'Test your program': [
    ['init --example orders', 'copy a small server with a failover bug'],
    ['init', 'write a replab.yaml for your own project'],
    ['drill', 'check that your server recovers from failovers'],
    ['run', 'run your tests against a replicated database'],
    ['sweep', 'find duplicate and missing writes'],
  ],
  'More help': [
    ['COMMAND --help', 'examples and main options'],
    ['help COMMAND', 'the full reference of a command'],
    ['help TOPIC', 'a manual page: by-hand, testing, troubleshooting'],
    ['help WORDS', 'search commands, pages and labs: help replica lag'],
    ['help --all', 'all commands, topics, global options and exit codes'],
  ],
};

function overviewHelp(page: HelpLayout): string {
  const allRows = Object.values(overview).flat();
  return joinParts([
    foldAt(introduction, 0, page.width).replace('replab', page.style.bold('replab')),
    `Usage: ${typedAs('replab COMMAND [arguments] [options]', page.called)}`,
    ...Object.entries(overview).map(([title, rows]) => section(title, rows, page, allRows)),
  ]);
}

/** The lists of commands and topics, by group. */
export async function generalHelp(page: HelpLayout): Promise<string> {
  const { style, width, called } = page;
  const loaded = await Promise.all(
    commandNames.map(async (name) => ({ row: commands[name], command: await commands[name].load() })),
  );
  const lists = Object.entries(groups).map(([group, title]) => {
    const members = loaded.filter(({ row }) => row.group === group);
    return section(
      title,
      members.map(({ command }) => [command.name, command.summary + markModes(command.name)]),
      page,
    );
  });
  const topics = [...Map.groupBy(readAllTopics(), ({ group }) => group)].map(([group, members]) =>
    section(
      `Topics: ${group.toLowerCase()}`,
      members.map(({ name, summary }) => [name, summary]),
      page,
    ),
  );
  const codes = Object.entries(exitCodes).map(
    ([name, code]) => [String(code), exitWords[name as keyof typeof exitCodes]] as const,
  );
  return [
    foldAt(introduction, 0, width).replace('replab', style.bold('replab')),
    `Usage: ${typedAs('replab COMMAND [arguments] [options]', called)}\n       ${typedAs('replab help COMMAND', called)}\n       ${typedAs('replab help TOPIC', called)}`,
    foldAt(
      'If modes follow a command in parentheses, the built-in nodes support it only in those modes.',
      0,
      width,
    ),
    ...lists,
    ...topics,
    globalSection(page),
    section('Exit codes', codes, page),
  ].join('\n\n');
}

const introduction =
  'replab: a replication lab in your terminal. Real processes, real faults, measured answers.';

const exitWords: Readonly<Record<keyof typeof exitCodes, string>> = {
  ok: 'ok',
  violated: 'false or violated',
  inconclusive: 'not known, or not decided',
  usage: 'the command line is not valid',
  notFound: 'no such cluster or node',
  timeout: 'took too long',
  leftovers: 'processes still run',
  notInstalled: 'a program is not installed',
  refused: 'refused: it did not happen',
  unknown: 'outcome unknown: it may have happened',
  wrongAnswer: 'an answer to an exercise is wrong or missing',
  internal: 'a bug in replab',
  interrupted: 'interrupted',
  terminated: 'terminated',
};

function globalSection(
  page: HelpLayout,
  command: Pick<Command, 'options' | 'seed'> = { options: {} },
): string {
  const rows = globalsOfCommand(command).map(
    ([name, one]) =>
      [
        labelOption(name, one),
        name === 'seed' && command.seed !== undefined
          ? `seed for random choices (default ${command.seed})`
          : one.summary,
      ] as const,
  );
  return section('Options of every command', [...rows, ['-h, --help', 'the short help']], page);
}

function examplesSection(examples: readonly Example[], { style, width, called }: HelpLayout): string {
  const lines = examples.map(
    ({ run, does }) => `  ${typedAs(run, called)}\n${style.dim(foldAt(typedAs(does, called), 6, width))}`,
  );
  return `${style.bold('Examples')}\n${lines.join('\n')}`;
}

function section(
  title: string,
  rows: readonly Row[],
  { style, width, called }: HelpLayout,
  alignedWith = rows,
): string {
  if (rows.length === 0) return '';
  const column = Math.min(
    34,
    Math.floor(width / 2),
    Math.max(...alignedWith.map(([left]) => left.length)) + 4,
  );
  const lines = rows.map(([left, right]) => {
    const text = foldAt(typedAs(right, called), column, width);
    return left.length + 4 > column ? `  ${left}\n${text}` : `  ${left}${text.slice(2 + left.length)}`;
  });
  return `${style.bold(title)}\n${lines.join('\n')}`;
}

function foldAt(text: string, indent: number, width: number): string {
  return fold(text, width, indent).join('\n');
}

function labelOption(name: string, { short, placeholder }: GlobalOption): string {
  return `${short === undefined ? '' : `-${short}, `}--${name}${placeholder === null ? '' : ` ${placeholder}`}`;
}
