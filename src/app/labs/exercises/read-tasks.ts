import { marked, type Tokens } from 'marked';
import { isAlias, isMap, isScalar, isSeq, visit } from 'yaml';
import { readCommandLines } from '../parse/command-lines.ts';
import { nameYamlKey, parseLabYaml } from '../parse/lab-syntax.ts';
import { hintsOf, type CommandLine, type LabPart, type Section, type MarkFlaw } from '../lab.ts';
import { mistake, type MistakeList } from '../parse/mistake.ts';
import { putOnEngine } from '../parse/on-engine.ts';
import { answerBounds, limitableCommands, limitableOptions } from './answer-lines.ts';
import { defaultTaskLimits, describeTaskLimits, type LabTask, type TaskLimits } from './task.ts';
import { findSpelled } from '../../../lib/spelling.ts';

/** The start of a heading such as `Task: …` or `Task 2: …`. */
export const taskHeading = /^task(?: \d+)?:\s*/i;

const maxSeconds = 600;

/**
 * Reads the tasks of a lab. In the sections that it returns, a task has only the text for the student, so code that shows
 * sections cannot show a goal, a hint or a solution. A task with a mistake is left out.
 */
export function readTasks(
  lab: { readonly name: string; readonly engine: string },
  all: readonly Section[],
  mistakes: MistakeList,
  onFlaw: (flaw: MarkFlaw) => void,
): { readonly sections: readonly Section[]; readonly tasks: readonly LabTask[] } {
  const tasks: LabTask[] = [];
  const sections = all.flatMap((section, i): Section[] => {
    if (section.kind === 'hints' && all[i - 1]?.kind === 'task') return [];
    if (section.kind !== 'task') return [section];
    const hints = hintsOf({ sections: all.slice(i + 1, i + 2) });
    const task = mistakes.attempt(() => readTask(mistakes, lab.engine, section, onFlaw));
    if (task === null) return [];
    tasks.push({ ...task, hints });
    const action = task.isGraded ? 'solve' : 'run';
    const markdown = `${task.text}\n\nTo answer, run \`replab lab ${action} ${lab.name}\`.`;
    return [{ ...section, parts: [{ kind: 'text', line: section.line, markdown }] }];
  });
  return { sections, tasks };
}

/** A block of a task. */
interface Fence {
  /** The words of its first line. */
  readonly label: string;
  readonly line: number;
  readonly lastLine: number;
  readonly text: string;
}

const labels = ['replab', 'replab goal', 'replab solution', 'replab wrong', 'yaml limits'];

function readTask(
  mistakes: MistakeList,
  engine: string,
  { heading, line, parts }: Section,
  onFlaw: (flaw: MarkFlaw) => void,
): Omit<LabTask, 'hints'> {
  const { file } = mistakes;
  const texts: string[] = [];
  const fences: Fence[] = [];
  const leads: string[] = [];
  for (const part of parts) {
    if (part.kind !== 'text') continue;
    const fence = readFence(file, part);
    if (fence !== null) fences.push(fence);
    if (fences.length === 0) leads.push(part.markdown);
    if (fence === null) texts.push(part.markdown);
    else if (fence.label === 'replab') texts.push(`\`\`\`\n${fence.text}\n\`\`\``);
  }
  const read = (fence: Fence): readonly CommandLine[] =>
    readCommandLines(mistakes, fence.line + 1, fence.text);
  const labelled = (label: string): readonly Fence[] => fences.filter((fence) => fence.label === label);
  const setUp = labelled('replab').flatMap((fence) => read(fence).map((one) => putOnEngine(one, engine)));
  const goal = labelled('replab goal').flatMap((fence) =>
    readCommandLines(mistakes, fence.line + 1, fence.text, onFlaw, true),
  );
  // A line with a mistake is left out, so it would also be reported as missing.
  if (!mistakes.hasAnyIn(line, (fences.at(-1)?.lastLine ?? line) + 1)) {
    if (setUp[0]?.words[0] !== 'up')
      mistakes.add(setUp[0]?.line ?? line, 'A task needs a ` ```replab ` block that begins with `up`.');
    mistakes.attempt(() => checkGoal(file, labelled('replab goal')[0]?.line ?? line, goal));
  }
  const [given, second] = labelled('yaml limits');
  if (second !== undefined) throw mistake(file, second.line, 'A task has one block of limits.');
  const { isGraded, ...limits } =
    given === undefined ? { ...defaultTaskLimits, isGraded: true } : readLimits(file, given);
  const examples = (['solution', 'wrong'] as const).flatMap((mark) =>
    labelled(`replab ${mark}`).map((one) => ({
      mark,
      line: one.line,
      lastLine: one.lastLine,
      commands: read(one),
    })),
  );
  const text = [...texts, describeTaskLimits(limits)].join('\n\n');
  const brief = (leads.length > 0 ? leads : texts).join('\n\n');
  const title = heading!.replace(taskHeading, '');
  return { title, line, text, brief, setUp, goal, limits, isGraded, examples };
}

/** Null: the part is text for the student. */
function readFence(file: string, { markdown, line }: Extract<LabPart, { kind: 'text' }>): Fence | null {
  const [token] = marked.lexer(markdown);
  if (token?.type !== 'code') {
    // A solution in a list or a quotation would count as text, and be shown to the student.
    const at = markdown.split('\n').findIndex((one) => /^[\s>*+\d.-]*(```|~~~)+ *replab/.test(one));
    if (at >= 0)
      throw mistake(file, line + at, 'The blocks of a task cannot stand in a list or a quotation.');
    return null;
  }
  const { lang = '', text } = token as Tokens.Code;
  const label = lang.trim().replaceAll(/\s+/g, ' ');
  if (labels.includes(label)) return { label, line, lastLine: line + markdown.split('\n').length - 1, text };
  if (!/\b(replab|goal|solution|wrong|limits)\b/.test(label)) return null;
  throw mistake(file, line, `A block of a task is marked with one of: ${labels.join(', ')}.`);
}

function checkGoal(file: string, line: number, goal: readonly CommandLine[]): void {
  if (!goal.some(({ words }) => words[0] === 'expect' || words[0] === 'expect-exit'))
    throw mistake(file, line, 'A task needs a ` ```replab goal ` block with `expect` or `expect-exit`.');
  const negated = goal.find((one) => one.negated);
  if (negated !== undefined)
    throw mistake(file, negated.line, 'After `!`, any refusal would reach the goal. Use `expect-exit CODE`.');
  const first = goal.find(({ words }) => words[0] !== 'sleep');
  if (first!.words[0] === 'expect' && /(?<![\w."])last\b/.test(first!.text))
    throw mistake(file, first!.line, 'A goal cannot begin with `last`: the student chooses that command.');
}

function readLimits(file: string, { line, text }: Fence): TaskLimits & Pick<LabTask, 'isGraded'> {
  const wrong = (field: string, expected: string): Error =>
    mistake(
      file,
      line + 1 + text.split('\n').findIndex((one) => one.split(':')[0]!.trim() === field),
      expected,
    );
  const { allow, forbid, commands, seconds, graded = true, ...others } = parseLimits(file, line + 1, text);
  const [other] = Object.keys(others);
  if (other !== undefined)
    throw wrong(other, `There is no limit ${other}; expected allow, forbid, commands, seconds, graded.`);
  if (typeof graded !== 'boolean') throw wrong('graded', '`graded` is true or false.');
  const names = (field: string, value: unknown): readonly string[] | null => {
    if (value === undefined) return null;
    const known = [...limitableCommands, ...(field === 'forbid' ? limitableOptions : [])];
    const found = Array.isArray(value)
      ? [...new Set(value)].map((name) => findSpelled(String(name), known))
      : [null];
    if (found.every((name) => name !== null)) return found;
    const more = field === 'forbid' ? ' A command can have one option, as in `kill --wipe`.' : '';
    throw wrong(
      field,
      `\`${field}\` is a list of some of these commands: ${limitableCommands.join(', ')}.${more}`,
    );
  };
  const number = (field: string, value: unknown, max: number): number | null => {
    if (value === undefined) return null;
    if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= max) return value;
    throw wrong(field, `\`${field}\` is a whole number from 1 to ${max}.`);
  };
  return {
    allow: names('allow', allow),
    forbid: names('forbid', forbid) ?? [],
    commands: number('commands', commands, answerBounds.lines) ?? defaultTaskLimits.commands,
    ms: (number('seconds', seconds, maxSeconds) ?? defaultTaskLimits.ms / 1000) * 1000,
    isGraded: graded,
  };
}

/** Reads scalars and lists of them. The parser's own conversion searches the whole document for each alias. */
function parseLimits(file: string, line: number, text: string): Readonly<Record<string, unknown>> {
  const { document, lineOf } = parseLabYaml(file, line, text, 'The limits are no YAML');
  const anchors = new Map<string | undefined, unknown>();
  const aliased = new Map<unknown, unknown>();
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) anchors.set(node.anchor, node);
      else if (anchors.has(node.source)) aliased.set(node, anchors.get(node.source));
      else throw mistake(file, lineOf(node), `The limits are no YAML: Unresolved alias *${node.source}.`);
    },
  });
  if (!isMap(document.contents))
    throw mistake(file, line, 'Expected limits such as `commands: 5`, one on each line.');
  const follow = (node: unknown): unknown => aliased.get(node) ?? node;
  const toScalar = (node: unknown): unknown => (isScalar(node) ? node.value : null);
  const toValue = (node: unknown): unknown =>
    isSeq(node) ? node.items.map(follow).map(toScalar) : toScalar(node);
  // There are five valid fields, so the first six show a wrong one.
  const fields = document.contents.items.slice(0, 6);
  return Object.fromEntries(fields.map(({ key, value }) => [nameYamlKey(key), toValue(follow(value))]));
}
