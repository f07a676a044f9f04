/** The rules that tools for migrations apply to the lines of a file, before a database sees it. */
import type { DumpText } from '../dumps/contract.ts';
import { DumpCursor } from '../dumps/cursor.ts';
import { decodeDumpText, findDumpLine } from '../dumps/text.ts';
import type { Spool } from '../dumps/spool.ts';
import type { NamedText } from '../dumps/unpack.ts';

export interface LineRules {
  /** The tool that needs its mark at the start of the file. */
  readonly markedBy?: 'goose' | 'dbmate';
  /** Drizzle ends a statement at `--> statement-breakpoint`. */
  readonly hasBreakpoints?: boolean;
  /** Flyway replaces `${name}`, also in strings and comments. */
  readonly hasPlaceholders?: boolean;
}

export interface UpPart {
  /** Each line has kept its number. */
  readonly text: DumpText;
  /** A mark in the file says that it must not be one transaction. */
  readonly optsOut: boolean;
  /** Sentences about lines that the tool would treat differently. */
  readonly toolWarnings: readonly string[];
}

const upLines = { goose: '-- +goose Up', dbmate: '-- migrate:up' } as const;

/** The marks of each tool. The groups are the word of a mark, such as `up` or `down`, and the rest of its line. */
const markLines = {
  goose: /^[ \t]*--[ \t]*\+goose[ \t]+(\w+)(.*)/i,
  dbmate: /^[ \t]*--[ \t]*migrate:(\w+)(.*)/i,
  'sql-migrate': /^[ \t]*--[ \t]*\+migrate[ \t]+(\w+)(.*)/i,
} as const;
const upMark = /^[ \t]*--[ \t]*(?:\+goose[ \t]+|\+migrate[ \t]+|migrate:)up\b/im;
/** Most tools mark a down part with a comment that says little more than "down". The last form is that of tern. */
const anyDownMark =
  /^[ \t]*(?:(?:--|#|\/\*)[^\w\n]*(?:(?:goose|migrat\w+)[^\w\n]+)?(?:downs?|undo|downgrade|rollback|revert)(?:[ \t]+migration\b.*|[ \t]*[-:(].*|[^\w\n]*$)|--[ \t]*(?:\+goose +|\+migrate +|migrate:)down\b.*|---- create above.*)/gim;
/** The tools read lines, and know no dialect. */
const leadingComments = /^(?:\s|--.*|#.*|\/\*[^]*?\*\/)*/;
const maxPlaceholders = 5;
export const headBytes = 64 * 1024;

/** Leaves out the down parts of a file that begins with a mark, or whose tool is known. */
export async function keepUpPart(
  spool: Spool,
  { source, text }: NamedText,
  rules: LineRules,
): Promise<UpPart> {
  const head = text.read(0, headBytes);
  const first = upMark.exec(head);
  const before = head.slice(0, first?.index);
  // A mark further down may stand in a string or a comment.
  const isMarked = first !== null && leadingComments.exec(before)![0] === before;
  const { markedBy, hasPlaceholders = false, hasBreakpoints = false } = rules;
  const mark = isMarked
    ? Object.values(markLines).find((one) => one.test(first[0]))
    : markedBy && markLines[markedBy];
  const placeholders = new Set<string>();
  const toolWarnings: string[] = [];
  if (!isMarked && markedBy !== undefined)
    toolWarnings.push(
      `${source} lacks the line \`${upLines[markedBy]}\` before its first statement, which ${markedBy} needs. replab runs all but its down part.`,
    );
  const marks = { isDown: false, fillsVariables: false, optsOut: head.startsWith('-- no-transaction') };
  if (mark === undefined && !hasBreakpoints && !hasPlaceholders) return { text, toolWarnings, ...marks };
  const edit = (line: string, at: number): string => {
    const [, word, rest = ''] = mark?.exec(line.replace(/^\xEF\xBB\xBF/, '').toLowerCase()) ?? [];
    if (word === 'up' || word === 'down') marks.isDown = word === 'down';
    if (word === 'envsub') marks.fillsVariables = /^\s*on/.test(rest);
    if (word === 'no' || (word === 'up' && /notransaction|transaction:false/.test(rest)))
      marks.optsOut = true;
    // These marks end a statement also without a semicolon.
    if (word === 'down' || word === 'statementend') return ';';
    if (marks.isDown) return '';
    const [variable] =
      (hasPlaceholders && /\$\{[^}]{0,80}\}?/.exec(line)) ||
      (marks.fillsVariables && !line.startsWith('--') && /\$(?:\{[^}]{0,80}\}?|\w+|\$)/.exec(line)) ||
      [];
    if (variable !== undefined && !placeholders.has(variable) && placeholders.size < maxPlaceholders) {
      placeholders.add(variable);
      toolWarnings.push(
        `${source}, line ${findDumpLine(text, at)}: ${hasPlaceholders ? 'Flyway' : 'goose'} would replace the placeholder ${decodeDumpText(variable)}, but replab loads it as text. To replace it, run the tool with --setup.`,
      );
    }
    return hasBreakpoints ? line.replaceAll('--> statement-breakpoint', ';') : line;
  };
  const kept = await spool.store(source, (write) => Promise.resolve(editLines(text, edit, write)));
  return { text: kept, optsOut: marks.optsOut, toolWarnings };
}

function editLines(
  text: DumpText,
  edit: (line: string, at: number) => string,
  write: (bytes: Buffer) => void,
): void {
  let edited = '';
  for (const cursor = new DumpCursor(text); cursor.at < text.length;) {
    const { at, text: line } = cursor.takeLinePart(16 * headBytes);
    const end = cursor.peek().startsWith('\n') ? '\n' : '';
    edited += edit(line, at) + end;
    cursor.at += end.length;
    if (edited.length < headBytes && cursor.at < text.length) continue;
    write(Buffer.from(edited, 'latin1'));
    edited = '';
  }
}

/** The first mark after `from` that `keepUpPart` has not obeyed. It may also be an ordinary comment, or stand in a string. */
export function findDownMark(
  text: DumpText,
  from: number,
): { readonly at: number; readonly line: string } | null {
  anyDownMark.lastIndex = from;
  const found = anyDownMark.exec(text.read(0, 16 * headBytes));
  return found && { at: found.index, line: decodeDumpText(found[0]).trim().slice(0, 80) };
}
