import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { marked, type Token, type Tokens } from 'marked';
import { compareRefs } from '../catalogue.ts';
import type { Lab } from '../lab.ts';
import { mistake } from '../parse/mistake.ts';

/** A topic of the chapter, which is a line of labs/notes.md, and the labs that show it. */
export interface CoverageRow {
  readonly ref: string;
  readonly text: string;
  /** Labs that name this line, or a line that it is part of. */
  readonly labs: readonly string[];
  /** True if a lab names the line, or if each of its parts is covered. */
  readonly covered: boolean;
}

interface Line {
  readonly ref: string;
  readonly text: string;
}

/** Reads the topics of the chapter, `- **1.10.1** text`, in order. */
export function readNotes(dir: string): readonly Line[] {
  const file = join(dir, 'notes.md');
  return marked
    .lexer(readFileSync(file, 'utf8'))
    .flatMap((token) => itemsOf(token))
    .map(({ text, tokens }) => {
      const [head, ...rest] = (tokens[0] as Tokens.Text | undefined)?.tokens ?? [];
      const ref = head?.type === 'strong' ? (head as Tokens.Strong).text : '';
      const topic = rest.map(({ raw }) => raw).join('');
      if (!/^\d+(?:\.\d+)*$/.test(ref) || topic === '')
        throw mistake(file, 1, `Expected \`- **1.2.3** …\`, not ${JSON.stringify(text)}.`);
      return { ref, text: topic.replaceAll(/\s+/g, ' ').trim() };
    })
    .toSorted((a, b) => compareRefs(a.ref, b.ref));
}

function itemsOf(token: Token): readonly Tokens.ListItem[] {
  if (token.type !== 'list') return [];
  return (token as Tokens.List).items.flatMap((item) => [item, ...item.tokens.flatMap(itemsOf)]);
}

export function coverageOf(notes: readonly Line[], labs: readonly Lab[]): readonly CoverageRow[] {
  const naming = (ref: string): readonly string[] =>
    labs.filter(({ front }) => front.notes.some((one) => isWithin(ref, one))).map(({ name }) => name);
  const isCovered = (ref: string): boolean => {
    if (naming(ref).length > 0) return true;
    const parts = notes.filter((note) => parentOf(note.ref) === ref);
    return parts.length > 0 && parts.every((part) => isCovered(part.ref));
  };
  return notes.map(({ ref, text }) => ({ ref, text, labs: naming(ref), covered: isCovered(ref) }));
}

function isWithin(ref: string, of: string): boolean {
  return ref === of || ref.startsWith(`${of}.`);
}

function parentOf(ref: string): string | null {
  return ref.includes('.') ? ref.slice(0, ref.lastIndexOf('.')) : null;
}
