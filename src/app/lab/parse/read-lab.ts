import type { Token, Tokens } from 'marked';
import { ExpressionError, parse } from '../../../cluster/client/expectation/ast.ts';
import { withTightHeap } from '../../../cluster/user-files/tight-heap.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { readCommandLines } from './command-lines.ts';
import { readTasks, taskHeading } from '../exercises/read-tasks.ts';
import { checkFenceClosed, lexMarkdown } from './lab-syntax.ts';
import { putOnEngine, readBlockEngines } from './on-engine.ts';
import { readFront } from './front-matter.ts';
import {
  blockMarks,
  chaptersOf,
  listPlainExplanations,
  type AnswerOption,
  type Block,
  type BlockMark,
  type Lab,
  type LabPart,
  type MarkFlaw,
  type Section,
} from '../lab.ts';
import { mistake } from './mistake.ts';
import { placeholdersIn } from './placeholders.ts';

const language = 'replab';

/** An answer, and the expression that makes it the right one. */
const judgedAnswer = /^(.*\S)\s*<!--(.+?)-->\s*$/s;

/**
 * Reads a lab's Markdown, with the commands for `engine`. If the lab is not for that engine, it has those for its first
 * one. Throws `bad-lab`: the file, the line, what was expected.
 */
export function readLab(name: string, file: string, text: string, engine: string | null = null): Lab {
  return withTightHeap(text.length, () => parseLab(name, file, text, engine));
}

function parseLab(name: string, file: string, text: string, engine: string | null): Lab {
  // Some editors begin a file with a byte order mark.
  const source = text.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  const { front, unreadFields, body, bodyLine } = readFront(file, source);
  const runsOn = front.engines.find((one) => one === engine) ?? front.engines[0]!;
  const reader = new BodyReader(file, front.engines, runsOn);
  for (const { expression, line } of front.measures) reader.checkExpression(expression, line);
  const { sections, tasks } = readTasks({ name, file, engine: runsOn }, reader.read(body, bodyLine), (flaw) =>
    reader.markFlaws.push(flaw),
  );
  checkWhole(file, sections);
  return { name, file, source, engine, front, unreadFields, markFlaws: reader.markFlaws, sections, tasks };
}

interface OpenSection extends Section {
  readonly parts: LabPart[];
}

class BodyReader {
  readonly markFlaws: MarkFlaw[] = [];
  private readonly file: string;
  private readonly engines: readonly string[];
  private readonly engine: string;

  constructor(file: string, engines: readonly string[], engine: string) {
    this.file = file;
    this.engines = engines;
    this.engine = engine;
  }

  read(body: string, bodyLine: number): readonly Section[] {
    const sections: OpenSection[] = [{ heading: null, kind: 'prose', line: bodyLine, parts: [] }];
    let [line, offset] = [bodyLine, 0];
    let condition: string | null = null;
    const tokens = lexMarkdown(this.file, bodyLine, body);
    for (const [i, token] of tokens.entries()) {
      // The lexer drops some text, such as a second definition of a link.
      const start = Math.max(offset, body.indexOf(token.raw.split('\n', 1)[0]!, offset));
      line += body.slice(offset, start).split('\n').length - 1;
      offset = start + token.raw.length;
      const guard = token.type === 'html' ? /^<!--\s*if\s(.+?)-->\s*$/s.exec(token.raw) : null;
      if (guard !== null) {
        condition = guard[1]!.trim();
        this.checkCondition(condition, sections.at(-1)!, tokens.slice(i + 1), line);
      } else if (token.type === 'heading' && (token as Tokens.Heading).depth === 2) {
        const { text } = token as Tokens.Heading;
        sections.push({ heading: text, kind: kindOf(text), line, parts: [] });
      } else if (token.type !== 'space') {
        const section = sections.at(-1)!;
        this.add(section, token, line, condition);
        condition = null;
      }
      line += token.raw.split('\n').length - 1;
    }
    return sections;
  }

  private checkCondition(
    condition: string,
    section: OpenSection,
    rest: readonly Token[],
    line: number,
  ): void {
    this.checkExpression(condition, line);
    if (section.kind !== 'explain' || rest.find(({ type }) => type !== 'space')?.type !== 'paragraph')
      throw mistake(this.file, line, '`<!-- if … -->` stands above a paragraph under "Explain".');
  }

  private add(section: OpenSection, token: Token, line: number, condition: string | null): void {
    if (token.type === 'code') checkFenceClosed(this.file, line, token as Tokens.Code);
    // `readTasks` reads the blocks of a task.
    if (token.type === 'code' && section.kind !== 'task') {
      const block = this.block(token as Tokens.Code, line);
      if (block !== null) {
        if (section.kind !== 'prose') {
          throw mistake(
            this.file,
            line,
            `Commands stand in a section of their own, not under "${section.heading}".`,
          );
        }
        if (block !== 'for-others') section.parts.push({ kind: 'block', line, block });
        return;
      }
    }
    if (section.kind === 'predict' && token.type === 'list') {
      section.parts.push(this.question(section, token as Tokens.List, line));
      return;
    }
    this.checkPlaceholders(token.raw, line);
    section.parts.push({
      kind: 'text',
      line,
      markdown: token.raw.trimEnd(),
      ...(condition === null ? {} : { condition }),
    });
  }

  /** Null: a block of another language is prose. `for-others`: the block is for other engines. */
  private block({ lang, text, raw }: Tokens.Code, line: number): Block | 'for-others' | null {
    const [word, ...words] = (lang ?? '').split(/\s+/).filter((one) => one !== '');
    if (word !== language) return null;
    if (!/^ {0,3}(`{3,}|~{3,})/.test(raw))
      throw mistake(this.file, line, 'Expected a block between ``` and ```.');
    const { marks, engines } = readBlockEngines(this.file, line, words, this.engines);
    const [mark] = marks;
    if (marks.length > 1 || (mark !== undefined && !blockMarks.some((one) => one === mark))) {
      const guess = didYouMean(mark === undefined ? null : closestWord(mark, blockMarks));
      throw mistake(
        this.file,
        line,
        `A block is marked ${blockMarks.join(' or ')}, or not at all; it says ${JSON.stringify(marks.join(' '))}.${guess}`,
      );
    }
    const commands = readCommandLines(this.file, line + 1, text, (flaw) => this.markFlaws.push(flaw));
    if (commands.length === 0) throw mistake(this.file, line, 'There is no command in this block.');
    if (!engines.includes(this.engine)) return 'for-others';
    return {
      mark: (mark as BlockMark | undefined) ?? 'set-up',
      commands: commands.map((one) => putOnEngine(one, this.engine)),
    };
  }

  private question(section: OpenSection, list: Tokens.List, line: number): LabPart {
    if (section.parts.some(({ kind }) => kind === 'question')) {
      throw mistake(this.file, line, 'A question has one list of answers.');
    }
    const text = section.parts.flatMap((part) => (part.kind === 'text' ? [part.markdown] : [])).join('\n\n');
    if (text === '') throw mistake(this.file, line, 'The question stands before its answers.');
    const isPlain =
      list.items.some(({ task }) => task) && !list.items.every(({ text: one }) => judgedAnswer.test(one));
    let at = line;
    const answers = list.items.map((item) => {
      const answer = isPlain ? this.plainAnswer(item, at) : this.answer(item, at);
      at += item.raw.split('\n').length - 1;
      return answer;
    });
    if (answers.length < 2 || answers.length > 4) {
      throw mistake(
        this.file,
        answers[4]?.line ?? line,
        `A question has two to four answers; there are ${answers.length}.`,
      );
    }
    if (!isPlain) return { kind: 'question', line, question: { text, answers } };
    const [, second] = answers.filter(({ expression }) => expression === 'true');
    if (second !== undefined) throw mistake(this.file, second.line, 'Only one answer can have `[x]`.');
    return { kind: 'question', line, question: { text, answers, isPlain } };
  }

  private plainAnswer({ text, task, checked }: Tokens.ListItem, line: number): AnswerOption {
    if (!task || judgedAnswer.test(text))
      throw mistake(
        this.file,
        line,
        'If one answer has a box, each begins with `[ ]` or `[x]`, and none has an expression.',
      );
    return { line, text: text.trim().replaceAll(/\s*\n\s*/g, ' '), expression: String(checked === true) };
  }

  private answer({ text }: Tokens.ListItem, line: number): AnswerOption {
    const match = judgedAnswer.exec(text);
    if (match === null) {
      throw mistake(
        this.file,
        line,
        'An answer ends with what makes it the right one, as for `expect`: `- It is refused. <!-- w.exit = 8 -->`. Or give each answer a box, and tick the right one: `- [x] Yes`, `- [ ] No`.',
      );
    }
    const expression = match[2]!.trim();
    this.checkExpression(expression, line);
    return { line, text: match[1]!.replaceAll(/\s*\n\s*/g, ' '), expression };
  }

  private checkPlaceholders(raw: string, line: number): void {
    for (const { expression, offset } of placeholdersIn(raw)) {
      this.checkExpression(expression, line + raw.slice(0, offset).split('\n').length - 1);
    }
  }

  checkExpression(expression: string, line: number): void {
    try {
      parse(expression);
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      const shown = expression.length > 200 ? `${expression.slice(0, 60)}…` : expression;
      throw mistake(this.file, line, `\`${shown}\` is no expression: ${error.message}.`);
    }
  }
}

function kindOf(heading: string): Section['kind'] {
  if (taskHeading.test(heading)) return 'task';
  const [word] = heading.toLowerCase().split(/[^a-z]/);
  if (word === 'predict' || word === 'explain') return word;
  return word === 'hints' || word === 'hint' ? 'hints' : 'prose';
}

/** Checks the rules that concern the lab as a whole. */
function checkWhole(file: string, sections: readonly Section[]): void {
  const plain = listPlainExplanations({ sections });
  const others = sections.filter((section) => !plain.includes(section));
  for (const { kind, heading, line, parts } of others) {
    const texts = parts.flatMap((part) => (part.kind === 'text' ? [part.markdown] : []));
    if (kind === 'predict' && !parts.some((part) => part.kind === 'question')) {
      throw mistake(file, line, `"${heading}" has no list of answers.`);
    }
    if (kind === 'explain' && texts.every((text) => placeholdersIn(text).length === 0)) {
      throw mistake(
        file,
        line,
        `"${heading}" quotes nothing of the run: expected a placeholder such as \`{{ w.at.text }}\`.`,
      );
    }
  }
  const blocks = sections.flatMap(({ parts }) => parts.filter((part) => part.kind === 'block'));
  const [first] = blocks;
  if (first === undefined) return checkWithoutCommands(file, others);
  if (first.block.commands[0]?.words[0] !== 'up') {
    const { line } = first.block.commands[0]!;
    throw mistake(file, line, 'The first command of a lab is `up`: it runs on a cluster of its own.');
  }
  checkMarks(file, blocks);
}

/** Tasks have their own clusters and plain questions need none, so a lab of these needs no other commands. */
function checkWithoutCommands(file: string, sections: readonly Section[]): void {
  const judged = chaptersOf({ sections }).find(
    ({ question }) => question !== null && question.isPlain !== true,
  );
  const needsRun = judged?.question?.answers[0] ?? sections.find(({ kind }) => kind === 'explain');
  if (needsRun === undefined && sections.some(({ kind }) => kind === 'task' || kind === 'predict')) return;
  throw mistake(file, needsRun?.line ?? 1, 'There is no block of commands: ` ```replab `.');
}

function checkMarks(file: string, blocks: readonly Extract<LabPart, { kind: 'block' }>[]): void {
  const fix = blocks.findIndex(({ block }) => block.mark === 'fix');
  if (fix < 0)
    throw mistake(
      file,
      (blocks.findLast(({ block }) => block.mark === 'weak') ?? blocks.at(-1)!).line,
      'A block that begins with ` ```replab fix ` is missing. It holds the commands that solve the problem.',
    );
  if (!blocks.slice(0, fix).some(({ block }) => block.mark === 'weak')) {
    throw mistake(
      file,
      blocks[fix]!.line,
      'A block that begins with ` ```replab weak ` is missing before the fix. It holds the commands that show the problem.',
    );
  }
  const after = blocks.slice(fix).filter(({ block }) => block.mark === 'set-up');
  if (after.every(({ block }) => block.commands.every(({ words }) => !isProof(words)))) {
    throw mistake(
      file,
      blocks[fix]!.line,
      'Nothing is expected after the fix, outside the blocks that are marked: without the fix the lab must fail.',
    );
  }
}

function isProof([name]: readonly string[]): boolean {
  return (
    name === 'expect' || name === 'expect-exit' || name === 'check' || name === 'diff' || name === 'wait'
  );
}
