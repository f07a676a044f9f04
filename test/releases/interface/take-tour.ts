/** Runs a tour on a real cluster, with the library of a build. */
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import type * as Library from '../../../src/app/main/library/index.ts';
import { splitWords } from '../../../src/lib/shell-words.ts';
import { findLibraryEntry } from './library.ts';
import type { Tour } from './tours.ts';

export type Answer = { readonly line: string } & (
  | { readonly document: Library.Document }
  | { readonly error: Pick<Library.ReplabError, 'code' | 'facts'> }
  | { readonly reply: unknown }
  | { readonly refusal: string }
);

export async function takeTour(checkout: string, { up, lines }: Tour): Promise<Answer[]> {
  const entry = pathToFileURL(findLibraryEntry(checkout, 'default')).href;
  const { Cluster, ReplabError } = (await import(entry)) as typeof Library;
  await using cluster = await Cluster.up(up);

  const ports = new Map<string, Redis>();
  const askNode = async ([node, command, ...args]: readonly string[]): Promise<unknown> => {
    const options = { protocol: 2, enableReadyCheck: false, retryStrategy: null } as const;
    if (!ports.has(node!)) ports.set(node!, new Redis(await cluster.url(node), options));
    return parseJsonIn(await ports.get(node!)!.call(command!, args));
  };
  const closePorts = (): void => {
    for (const port of ports.values()) port.disconnect();
    ports.clear();
  };
  const answers: Answer[] = [];
  for (const line of lines.trim().split(/[;\n]\s*/)) {
    try {
      if (/^n\d /.test(line)) answers.push({ line, reply: await askNode(wordsOf(line)) });
      else {
        // The command may end a node.
        closePorts();
        answers.push({ line, document: (await cluster.run(line)).document });
      }
    } catch (error) {
      const { name, message } = error as Error;
      if (error instanceof ReplabError)
        answers.push({ line, error: { code: error.code, facts: error.facts } });
      else if (name === 'ReplyError') answers.push({ line, refusal: message });
      else throw error;
    }
  }
  closePorts();
  return answers;
}

export function wordsOf(line: string): string[] {
  const split = splitWords(line);
  if (split.type !== 'words') throw new Error(`The tour has a line with bad quotes: ${line}`);
  return split.words.map(({ text }) => text);
}

function parseJsonIn(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(parseJsonIn);
  return typeof reply === 'string' && /^[[{]/.test(reply) ? JSON.parse(reply) : reply;
}
