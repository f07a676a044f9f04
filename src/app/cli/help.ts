import type { Command, Example, Option } from './command.ts';
import type { Application, HelpContents, HelpLayout, HelpRow } from './application.ts';
import { readAllTopics } from './topics.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { fold, foldLine } from '../../lib/fold.ts';
import { typedAs } from './called-as.ts';
import { globalsOfCommand, type GlobalOption } from './global-options.ts';
import { usageLine } from './usage-line.ts';
import { groupModeOptions, listModesWith, listWordLimits, optionNeeds } from './mode-help.ts';
import { capitalize, count } from '../../lib/text.ts';

/** The short texts are those of `--help`, and the full ones those of `help COMMAND` and `help --all`. */
export async function formatHelp(
  app: Application,
  name: string | null,
  isFull: boolean,
  page: HelpLayout,
): Promise<string> {
  if (name === null) return isFull ? await generalHelp(app, page) : overviewHelp(await app.loadHelp(), page);
  return (isFull ? commandHelp : shortCommandHelp)(await app.commands[name]!.load(), page);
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
  const modes = listModesWith(command.needs);
  return [
    `${style.bold(typedAs('replab ', called))}${usageLine(command)}`,
    foldAt(capitalize(`${command.summary}.`), 0, width),
    modes === null ? '' : foldAt(`On the built-in nodes, it needs the mode ${modes.join(' or ')}.`, 0, width),
  ];
}

function argumentsSection({ name, args }: Command, page: HelpLayout): string {
  const rows = Object.values(args).map(({ placeholder, summary }): HelpRow => [
    placeholder,
    `${summary}${markModes(`${name} ${placeholder}`)}`,
  ]);
  return section('Arguments', rows, page);
}

function ownOptionRows(command: Command, names: readonly string[]): readonly HelpRow[] {
  const ofCommand = markModes(command.name, command.needs);
  const hasOneMode = listModesWith(command.needs)?.length === 1;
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

function optionRow(name: string, option: Omit<Option<unknown>, 'parse'>, mark = ''): HelpRow {
  const { placeholder, summary, fallback } = option;
  const hasDefault = fallback !== null && fallback !== '0ms' && placeholder !== null;
  return [labelOption(name, option), `${summary}${hasDefault ? ` (default ${fallback})` : ''}${mark}`];
}

function markModes(word: string, needs = optionNeeds[word]): string {
  const limits = listWordLimits(word);
  const modes = listModesWith(needs);
  const marks = modes === null ? limits : [modes.join(', '), ...limits];
  return marks.length === 0 ? '' : ` (${marks.join('; ')})`;
}

function overviewHelp({ overview }: HelpContents, page: HelpLayout): string {
  const allRows = Object.values(overview).flat();
  return joinParts([
    foldAt(introduction, 0, page.width).replace('replab', page.style.bold('replab')),
    `Usage: ${typedAs('replab COMMAND [arguments] [options]', page.called)}`,
    ...Object.entries(overview).map(([title, rows]) => section(title, rows, page, allRows)),
  ]);
}

/** The lists of commands and topics, by group. */
export async function generalHelp(app: Application, page: HelpLayout): Promise<string> {
  const { style, width, called } = page;
  const loaded = await Promise.all(
    Object.values(app.commands).map(async (row) => ({ row, command: await row.load() })),
  );
  const { groups } = await app.loadHelp();
  const lists = Object.entries(groups).map(([group, title]) => {
    const members = loaded.filter(({ row }) => row.group === group);
    return section(
      title,
      members.map(({ command }) => [command.name, command.summary + markModes(command.name, command.needs)]),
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
  rows: readonly HelpRow[],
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
