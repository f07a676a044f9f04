import { replab, runReplab } from '../replab.ts';
import type { Host } from '../../cli/host.ts';
import { route } from '../../cli/route.ts';
import { errorFromWire, ReplabError } from '../../../cluster/control/errors/errors.ts';

/** The output of `--json`, with the exit code and the outcome. For a stream, `items` has all its documents. */
export interface Document {
  readonly schema: string;
  readonly exit: number;
  readonly outcome: string;
  readonly [field: string]: unknown;
}

/** The result of a command line. */
export interface Ran {
  /** The exit code that the command would have as a process. 1 and 2 are results, not errors (see `Cluster.run`). */
  readonly exit: number;
  readonly document: Document;
}

/** A running command line. */
export interface Running {
  readonly ended: Promise<Ran>;
  interrupt(): void;
}

interface Asked {
  readonly cluster: string;
  readonly signal?: AbortSignal | undefined;
  /** Called with each document of a stream as soon as it is printed. */
  onItem?(item: Document): void;
}

/** Runs a command line in this process, with the same parser as the `replab` command. */
export function startCommandLine(words: readonly string[], { cluster, signal, onItem }: Asked): Running {
  let document: Document | null = null;
  let last: Document | null = null;
  let rest = '';
  const interrupts: Host['interrupts'] = { onFirst: () => {} };
  const interrupt = (): void => interrupts.onFirst(new ReplabError('interrupted'));
  signal?.addEventListener('abort', interrupt, { once: true });
  const exit = runReplab(words, {
    out(text) {
      const lines = (rest + text).split('\n');
      rest = lines.pop()!;
      for (const line of lines) {
        last = JSON.parse(line) as Document;
        onItem?.(last);
      }
    },
    err: () => {},
    colour: false,
    interrupts,
    stdin: () => Promise.resolve(Buffer.alloc(0)),
    progress: () => ({ say: () => {}, announce: () => {}, end: () => {} }),
    warn: (sentence) => process.emitWarning(sentence, 'ReplabWarning'),
    onScreenOpen: null,
    shell: null,
    inherited: { cluster, json: '', quiet: '' },
    onDocument: (told) => (document = told),
  });
  const ended = exit.then((code) => {
    signal?.removeEventListener('abort', interrupt);
    // A usage error is only printed: `onDocument` does not get it.
    const told = document ?? last;
    if (told === null) throw new ReplabError('internal', { message: `${words[0]} gave no document` });
    return { exit: code, document: told };
  });
  return { ended, interrupt };
}

/** Runs a command line to its end. Throws ReplabError if its document is an error. */
export async function run(words: readonly string[], asked: Asked): Promise<Ran> {
  if (route(replab, words).kind !== 'command')
    throw new ReplabError('usage', {
      message: 'This command line only prints help. Expected a command with a result.',
    });
  const ran = await startCommandLine(words, asked).ended;
  const error = errorIn(ran.document);
  if (error !== null) throw error;
  return ran;
}

/** The error that a document describes; null if it is a result. */
export function errorIn(document: Document): ReplabError | null {
  if (document.schema !== 'replab.error/1') return null;
  const { code, facts } = document['error'] as Pick<ReplabError, 'code' | 'facts'>;
  return errorFromWire(code, facts);
}

export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/** Settings with lists, for options that may occur several times. */
export type ListSettings = Readonly<Record<string, Settings[string] | readonly string[]>>;

/** Turns settings into options: `{ writeTimeout: '2s', add: true }` becomes `--write-timeout=2s --add`. */
export function optionWords(settings: ListSettings): string[] {
  return Object.entries(settings).flatMap(([name, value]) => {
    const option = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (value === undefined || value === false) return [];
    if (typeof value === 'object' && String(value) === '[object Object]')
      throw new ReplabError('usage', {
        message: `${name} is an object; expected a text, or a list such as ['a=1', 'b=2'].`,
      });
    return value === true ? [option] : [value].flat().map((one) => `${option}=${one}`);
  });
}
