/**
 * Removes the down part of a migration, which would undo its up part. Tools such as goose and dbmate keep both in one file:
 *
 *     -- +goose Up            stays
 *     CREATE TABLE t (…);     stays
 *     -- +goose Down          becomes `;`
 *     DROP TABLE t;           becomes an empty line, so that errors still name the right line
 *
 * It also applies the other rules that such tools have for lines: marks that end a statement or forbid a transaction. It refuses
 * a placeholder, whose value only the tool knows.
 */
import { DumpError, type DumpText } from '../dumps/contract.ts';
import { DumpCursor } from '../dumps/cursor.ts';
import { decodeDumpText } from '../dumps/text.ts';
import type { Spool } from '../dumps/spool.ts';
import type { NamedText } from '../dumps/unpack.ts';

export interface LineRules {
  /** The file belongs to this tool, which needs a mark such as `-- +goose Up` before the first statement. */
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
/** Matches the comments of all SQL dialects, because the tools only read lines and know no dialect. */
const leadingComments = /^(?:\s|--.*|#.*|\/\*[^]*?\*\/)*/;
export const headBytes = 64 * 1024;

/** Leaves out the down parts of a file that begins with a mark, or whose tool is known. Throws DumpError. */
export async function keepUpPart(
  spool: Spool,
  { source, text }: NamedText,
  rules: LineRules,
): Promise<UpPart> {
  const head = text.read(0, headBytes);
  const { markedBy, hasPlaceholders = false, hasBreakpoints = false } = rules;

  // Find the pattern of this file's marks. Only comments may precede the first mark: a later one may stand in a string.
  const first = upMark.exec(head);
  const before = head.slice(0, first?.index);
  const isMarked = first !== null && leadingComments.exec(before)![0] === before;
  const mark = isMarked
    ? Object.values(markLines).find((pattern) => pattern.test(first[0]))
    : markedBy && markLines[markedBy];
  const toolWarnings: string[] = [];
  if (!isMarked && markedBy !== undefined)
    toolWarnings.push(
      `${source} lacks the line \`${upLines[markedBy]}\` before its first statement, which ${markedBy} needs. replab runs all but its down part.`,
    );
  const state: MarkState = {
    isDown: false,
    fillsVariables: false,
    optsOut: head.startsWith('-- no-transaction'),
  };
  if (mark === undefined && !hasBreakpoints && !hasPlaceholders) return { text, toolWarnings, ...state };

  const edit = (line: string, at: number): string => {
    const withoutBom = line.replace(/^\xEF\xBB\xBF/, '');
    const [, word, rest = ''] = mark?.exec(withoutBom.toLowerCase()) ?? [];
    if (word !== undefined) applyMark(state, word, rest);
    // These marks end a statement also without a semicolon.
    if (word === 'down' || word === 'statementend') return ';';
    if (state.isDown) return '';

    const variable = findPlaceholder(line, hasPlaceholders, state);
    if (variable !== undefined)
      throw new DumpError(
        at,
        `${hasPlaceholders ? 'Flyway' : 'goose'} would replace the placeholder ${decodeDumpText(variable)}, and replab does not know its value${hasPlaceholders ? `. If it is text, put placeholderReplacement=false in ${source}.conf` : ''}`,
      );
    return hasBreakpoints ? line.replaceAll('--> statement-breakpoint', ';') : line;
  };
  const upText = await spool.store(source, (write) => Promise.resolve(editLines(text, edit, write)));
  return { text: upText, optsOut: state.optsOut, toolWarnings };
}

/** What the marks so far have said. */
interface MarkState {
  isDown: boolean;
  /** After `-- +goose ENVSUB ON`, goose replaces `$NAME` by an environment variable. */
  fillsVariables: boolean;
  optsOut: boolean;
}

function applyMark(state: MarkState, word: string, rest: string): void {
  if (word === 'up' || word === 'down') state.isDown = word === 'down';
  if (word === 'envsub') state.fillsVariables = /^\s*on/.test(rest);
  // `-- +goose NO TRANSACTION`, `-- +migrate Up notransaction`, or `-- migrate:up transaction:false`.
  if (word === 'no' || (word === 'up' && /notransaction|transaction:false/.test(rest))) state.optsOut = true;
}

/** The first text in the line that Flyway or goose would replace. */
function findPlaceholder(line: string, isFlyway: boolean, { fillsVariables }: MarkState): string | undefined {
  const ofFlyway = isFlyway ? /\$\{[^}]{0,80}\}?/.exec(line)?.[0] : undefined;
  if (ofFlyway !== undefined || !fillsVariables || line.startsWith('--')) return ofFlyway;
  return /\$(?:\{[^}]{0,80}\}?|\w+|\$)/.exec(line)?.[0];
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
