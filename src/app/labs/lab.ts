import type { LabTask } from './exercises/task.ts';
import type { StepMarks } from './parse/step-marks.ts';

/** A lab that was read and checked. Every `line` is a line of its file, counted from 1. */
export interface Lab {
  readonly name: string;
  /** The path for messages: relative to the current folder if the file is below it. */
  readonly file: string;
  readonly source: string;
  /** The value of `--engine`, such as `redis` or `postgres@18`; null if there was none. */
  readonly engine: string | null;
  readonly front: FrontMatter;
  readonly markFlaws: readonly MarkFlaw[];
  readonly sections: readonly Section[];
  readonly tasks: readonly LabTask[];
}

/** A comment that looks like a mark, but does not work as one. Any comment is valid, so it causes only a warning. */
export interface MarkFlaw {
  readonly line: number;
  readonly why: string;
}

/** The fields of a lab that reports show. A file that is not a valid lab has them too. */
export type LabHead = Pick<Lab, 'name' | 'file' | 'engine'> & { readonly front: Pick<FrontMatter, 'title'> };

export interface FrontMatter {
  readonly title: string;
  /** The topics of the chapter that it shows, such as `1.10.1`. */
  readonly notes: readonly string[];
  /** The order of labs that have the same first topic. */
  readonly order: number;
  /** The chapter of *Designing Data-Intensive Applications*, by edition. */
  readonly ddia: { readonly first: number; readonly second: number } | null;
  readonly modes: readonly string[];
  /** The lab runs on the first one, unless `--engine` names another. */
  readonly engines: readonly string[];
  /** For a version in `engines/`: it replaces the lab for these engines only if `--engine` names several. */
  readonly notAlone: readonly string[];
  readonly measures: readonly LabMeasure[];
  /** What the slow motion plays message by message, and not as one sentence: `elections`. */
  readonly details: readonly string[];
  /** The time that a reader needs; null if the lab does not say. */
  readonly minutes: number | null;
}

/** A value of a run that reports show beside the values of other engines. */
export interface LabMeasure {
  readonly name: string;
  readonly expression: string;
  readonly line: number;
}

/** The text between two headings of the second level. */
export interface Section {
  /** Null before the first heading. */
  readonly heading: string | null;
  /** `task`: only the text of a task. `Lab.tasks` has the rest. */
  readonly kind: 'prose' | 'predict' | 'hints' | 'explain' | 'task';
  readonly line: number;
  readonly parts: readonly LabPart[];
}

/** A text with a `condition` is shown only if the run makes that expression true. */
export type LabPart =
  | { readonly kind: 'text'; readonly line: number; readonly markdown: string; readonly condition?: string }
  | { readonly kind: 'block'; readonly line: number; readonly block: Block }
  | { readonly kind: 'question'; readonly line: number; readonly question: Question };

/**
 * `weak`: these commands show the anomaly. `fix`: `--without-fix` leaves these commands out, and then the lab must
 * fail.
 */
export const blockMarks = ['weak', 'fix'] as const;
export type BlockMark = (typeof blockMarks)[number] | 'set-up';

export interface Block {
  readonly mark: BlockMark;
  readonly commands: readonly CommandLine[];
}

export interface CommandLine {
  readonly line: number;
  /** The line as typed, without a leading `replab` or a comment. Continued lines are joined. */
  readonly text: string;
  readonly words: readonly string[];
  /** `! cmd`: the command has to be tried, and to fail. */
  readonly negated: boolean;
  /** The author's explanation: the `#` comment directly above the line, or at its end. */
  readonly comment: string | null;
  /** Only if the comment has a mark, such as `point:`. */
  readonly marks?: StepMarks;
}

/** The run decides which answer is right: the one whose expression is true. */
export interface Question {
  readonly text: string;
  readonly answers: readonly AnswerOption[];
  /** The author has ticked the right answer, so each expression is `true` or `false`. In a handout all are `false`. */
  readonly isPlain?: true;
}

export interface AnswerOption {
  readonly line: number;
  readonly text: string;
  readonly expression: string;
}

/** A part of a lab: a question (or none), the commands that answer it, and the explanation. */
export interface Chapter {
  readonly sections: readonly Section[];
  readonly question: Question | null;
}

/** The name of a lab in reports and in the reader's progress. */
export function labelOfLab({
  name,
  engine = null,
}: Pick<Lab, 'name'> & Partial<Pick<Lab, 'engine'>>): string {
  return engine === null ? name : `${name} on ${engine}`;
}

export function engineOfLab({ engine, front }: Pick<Lab, 'engine' | 'front'>): string {
  return engine ?? front.engines[0]!;
}

/** A chapter begins at each question. The text before the first question belongs to the first chapter. */
export function chaptersOf({ sections }: Pick<Lab, 'sections'>): readonly Chapter[] {
  const chapters: { sections: Section[]; question: Question | null }[] = [{ sections: [], question: null }];
  for (const section of sections) {
    const question = questionOf(section);
    if (question !== null && chapters.at(-1)!.question !== null)
      chapters.push({ sections: [], question: null });
    const chapter = chapters.at(-1)!;
    chapter.sections.push(section);
    chapter.question ??= question;
  }
  return chapters;
}

/** The index of the answer that the author has ticked; null in a handout, and if the run decides. */
export function findTickedAnswer({ isPlain, answers }: Question): number | null {
  const index = answers.findIndex(({ expression }) => expression === 'true');
  return isPlain === true && index >= 0 ? index : null;
}

export const withheldAnswerText = 'This copy of the lab does not say which answer is right.';

/** The sections "Explain" of plain questions. They need no run, and they tell the answer. */
export function listPlainExplanations(lab: Pick<Lab, 'sections'>): readonly Section[] {
  return chaptersOf(lab).flatMap(({ question, sections }) =>
    question?.isPlain === true ? sections.filter(({ kind }) => kind === 'explain') : [],
  );
}

function questionOf({ parts }: Section): Question | null {
  const part = parts.find(({ kind }) => kind === 'question');
  return part?.kind === 'question' ? part.question : null;
}

export function blocksOf({ sections }: Pick<Lab, 'sections'>): readonly Block[] {
  return sections.flatMap(({ parts }) =>
    parts.flatMap((part) => (part.kind === 'block' ? [part.block] : [])),
  );
}

/** The sections after the last commands of a chapter, and after its question. */
export function explanationsOf({ sections }: Pick<Chapter, 'sections'>): readonly Section[] {
  const last = sections.findLastIndex(({ parts }) => parts.some(({ kind }) => kind !== 'text'));
  return sections.slice(last + 1).filter(({ kind, heading }) => kind !== 'hints' && heading !== null);
}

/** The items of the chapter's lists of hints. */
export function hintsOf({ sections }: Pick<Chapter, 'sections'>): readonly string[] {
  return sections
    .filter(({ kind }) => kind === 'hints')
    .flatMap(({ parts }) => parts.flatMap((part) => (part.kind === 'text' ? [part.markdown] : [])))
    .flatMap((markdown) => markdown.split(/\n(?=[-*] )/).map((item) => item.replace(/^[-*] /, '')));
}

const markTexts = {
  weak: 'These commands show the problem:',
  fix: 'These commands solve it:',
} as const;

/** The sentence that introduces a block, only before the first block with each mark. */
export function introduceBlock(lab: Pick<Lab, 'sections'>, block: Block): string | null {
  const first = blocksOf(lab).find(({ mark }) => mark === block.mark);
  return block.mark === 'set-up' || first !== block ? null : markTexts[block.mark];
}
