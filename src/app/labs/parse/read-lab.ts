/**
 * Reads the file of a lab. The smallest lab is a *script*: a file of commands.
 *
 *     up --sync 1
 *     put x 1
 *     kill leader
 *     failover
 *
 * It becomes a `Lab` with one section that has one block. In Markdown, commands stand in fenced blocks, and each `##`
 * heading begins a section: prose, a question, its explanation or a task. Front matter is optional.
 */
import type { Token, Tokens } from 'marked';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { checkWhole } from './check-whole.ts';
import { readCommandLines } from './command-lines.ts';
import { readTasks, taskHeading } from '../exercises/read-tasks.ts';
import { checkFenceClosed, findExpressionMistake, lexMarkdown } from './lab-syntax.ts';
import { findNamedEngine, putOnEngine, readBlockEngines } from './on-engine.ts';
import { readFront, type Front } from './front-matter.ts';
import {
  blockMarks,
  type AnswerOption,
  type Block,
  type BlockMark,
  type CommandLine,
  type Lab,
  type LabPart,
  type MarkFlaw,
  type Section,
} from '../lab.ts';
import { mistake, MistakeList } from './mistake.ts';
import { placeholdersIn } from './placeholders.ts';

const language = 'replab';

/** Without front matter, these blocks have commands too. With it they are text, so that a lesson can show shell code. */
const shellLanguages = new Set(['', 'sh', 'bash', 'shell']);

const openingFence = /^ {0,3}(`{3,}|~{3,})/;

/**
 * A text with a fence or a question is Markdown, whatever its file is called. Other headings prove nothing, because `#`
 * begins a comment in a script. `Predict` may also be a heading that is underlined, and so has no `##`.
 */
const markdownLine = /^ {0,3}(```|~~~|(## +)?predict\b)/im;

/** An answer, and the expression that makes it the right one. */
const judgedAnswer = /^(.*\S)\s*<!--(.+?)-->\s*$/s;

/**
 * Reads a lab, with the commands for `engine`. If the lab is not for that engine, it has those for its first one.
 * Throws one `bad-lab` for all mistakes: the file, the lines, what was expected.
 */
export function readLab(name: string, file: string, text: string, engine: string | null = null): Lab {
  // Some editors begin a file with a byte order mark.
  const source = text.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  const mistakes = new MistakeList(file);
  const head = readFront(name, source, mistakes);
  const { hasFront, body, bodyLine } = head;

  const { engines } = head.front;
  const runsOn = engine !== null && engines.includes(findEngineOf(engine).name) ? engine : engines[0]!;
  const reader = new BodyReader(head, runsOn, mistakes);
  for (const { expression, line } of head.front.measures) reader.checkExpression(expression, line);
  const read = markdownLine.test(body)
    ? reader.readMarkdown(body, bodyLine)
    : reader.readScript(body, bodyLine);
  const { markFlaws } = reader;
  const { sections, tasks } = readTasks({ name, engine: runsOn }, read, mistakes, (flaw) =>
    markFlaws.push(flaw),
  );
  checkWhole(sections, hasFront, mistakes);

  // A script runs on any engine, unless its `up` names one.
  const namedEngine = hasFront ? null : findNamedEngine(reader.firstCommand);
  const front = namedEngine === null ? head.front : { ...head.front, engines: [namedEngine] };

  const lab = { name, file, source, engine, front, markFlaws, sections, tasks };
  mistakes.draft = lab;
  mistakes.throwIfAny();
  return lab;
}

interface OpenSection extends Section {
  readonly parts: LabPart[];
}

class BodyReader {
  readonly markFlaws: MarkFlaw[] = [];
  /** As the author has written it, without the `--engine` of the run. */
  firstCommand: CommandLine | undefined;
  private readonly file: string;
  private readonly head: Front;
  private readonly engine: string;
  private readonly mistakes: MistakeList;

  constructor(head: Front, engine: string, mistakes: MistakeList) {
    this.file = mistakes.file;
    this.head = head;
    this.engine = engine;
    this.mistakes = mistakes;
  }

  readScript(body: string, line: number): readonly Section[] {
    // The line `#!/bin/sh` is no comment on the first command.
    const commands = this.commands(body.replace(/^#!.*/, ''), line);
    if (commands.length === 0 && !this.mistakes.hasAnyIn(line))
      this.mistakes.add(line, 'There is no command in this file. Begin with `up`.');
    const block: Block = { mark: 'set-up', commands };
    return [{ heading: null, kind: 'prose', line, parts: [{ kind: 'block', line, block }] }];
  }

  readMarkdown(body: string, bodyLine: number): readonly Section[] {
    const sections: OpenSection[] = [{ heading: null, kind: 'prose', line: bodyLine, parts: [] }];
    // The lexer stops at its limits, and the text after a block that is not closed would only give false mistakes.
    const isRead = this.mistakes.attempt(() => this.addTokens(sections, body, bodyLine)) !== null;
    // A task that is cut short would seem to lack its other blocks.
    if (!isRead && sections.at(-1)!.kind === 'task') sections.pop();
    return sections;
  }

  private addTokens(sections: OpenSection[], body: string, bodyLine: number): void {
    let [line, offset] = [bodyLine, 0];
    let condition: string | null = null;
    const tokens = lexMarkdown(this.file, bodyLine, body);
    for (const [i, token] of tokens.entries()) {
      if (this.mistakes.isFull) return;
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
        if (token.type === 'code') checkFenceClosed(this.file, line, token as Tokens.Code);
        this.add(sections.at(-1)!, token, line, condition);
        condition = null;
      }
      line += token.raw.split('\n').length - 1;
    }
  }

  private checkCondition(
    condition: string,
    section: OpenSection,
    rest: readonly Token[],
    line: number,
  ): void {
    this.checkExpression(condition, line);
    if (section.kind !== 'explain' || rest.find(({ type }) => type !== 'space')?.type !== 'paragraph')
      this.mistakes.add(line, '`<!-- if … -->` stands above a paragraph under "Explain".');
  }

  /** A mistake in one token does not stop the others. */
  private add(section: OpenSection, token: Token, line: number, condition: string | null): void {
    this.mistakes.attempt(() => this.addOrThrow(section, token, line, condition));
  }

  private addOrThrow(section: OpenSection, token: Token, line: number, condition: string | null): void {
    // `readTasks` reads the blocks of a task.
    if (token.type === 'code' && section.kind !== 'task') {
      const block = this.block(token as Tokens.Code, section, line);
      if (block !== null) {
        if (section.kind !== 'prose') {
          throw mistake(
            this.file,
            line,
            `Commands stand in a section of their own, not under "${section.heading}". Add a heading such as \`## Try it\` above this block.`,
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
  private block(
    { lang, text, raw }: Tokens.Code,
    section: Section,
    line: number,
  ): Block | 'for-others' | null {
    const [word = '', ...words] = (lang ?? '').split(/\s+/).filter((one) => one !== '');
    const isShell = !this.head.hasFront && section.kind === 'prose' && shellLanguages.has(word);
    if (word !== language && !isShell) return null;
    if (!openingFence.test(raw)) throw mistake(this.file, line, 'Expected a block between ``` and ```.');
    const commands = this.commands(text, line + 1);
    const { marks, engines } = readBlockEngines(this.file, line, words, this.head.front.engines);
    const [mark] = marks;
    if (marks.length > 1 || (mark !== undefined && !blockMarks.some((one) => one === mark))) {
      const guess = didYouMean(mark === undefined ? null : closestWord(mark, blockMarks));
      this.mistakes.add(
        line,
        `A block is marked ${blockMarks.join(' or ')}, or not at all; it says ${JSON.stringify(marks.join(' '))}.${guess}`,
      );
    }
    if (commands.length === 0 && !this.mistakes.hasAnyIn(line))
      this.mistakes.add(line, 'There is no command in this block.');
    if (!engines.includes(findEngineOf(this.engine).name)) return 'for-others';
    return { mark: (mark as BlockMark | undefined) ?? 'set-up', commands };
  }

  private commands(text: string, line: number): readonly CommandLine[] {
    const commands = readCommandLines(this.mistakes, line, text, (flaw) => this.markFlaws.push(flaw));
    this.firstCommand ??= commands[0];
    return commands.map((one) => putOnEngine(one, this.engine));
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
      this.mistakes.add(
        answers[4]?.line ?? line,
        `A question has two to four answers; there are ${answers.length}.`,
      );
    }
    if (!isPlain) return { kind: 'question', line, question: { text, answers } };
    const [, second] = answers.filter(({ expression }) => expression === 'true');
    if (second !== undefined) this.mistakes.add(second.line, 'Only one answer can have `[x]`.');
    return { kind: 'question', line, question: { text, answers, isPlain } };
  }

  private plainAnswer({ text, task, checked }: Tokens.ListItem, line: number): AnswerOption {
    if (!task || judgedAnswer.test(text))
      this.mistakes.add(
        line,
        'If one answer has a box, each begins with `[ ]` or `[x]`, and none has an expression.',
      );
    return { line, text: text.trim().replaceAll(/\s*\n\s*/g, ' '), expression: String(checked === true) };
  }

  private answer({ text }: Tokens.ListItem, line: number): AnswerOption {
    const match = judgedAnswer.exec(text);
    if (match === null) {
      this.mistakes.add(
        line,
        'An answer ends with what makes it the right one, as for `expect`: `- It is refused. <!-- w.exit = 8 -->`. Or give each answer a box, and tick the right one: `- [x] Yes`, `- [ ] No`.',
      );
      return { line, text, expression: 'false' };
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
    const detail = findExpressionMistake(expression);
    if (detail !== null) this.mistakes.add(line, detail);
  }
}

function kindOf(heading: string): Section['kind'] {
  if (taskHeading.test(heading)) return 'task';
  const [word] = heading.toLowerCase().split(/[^a-z]/);
  if (word === 'predict' || word === 'explain') return word;
  return word === 'hints' || word === 'hint' ? 'hints' : 'prose';
}
