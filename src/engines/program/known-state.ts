/**
 * All that replab knows about a user's program without sending it a request, for `status`, `diff` and the picture. A program
 * can print a *state line* on standard error:
 *
 *     replab: {"role":"leader","epoch":3,"position":17,"values":{"x":1}}
 *
 * If it prints no `values`, replab remembers the values in its latest replies to clients instead.
 */
import type { KnownValues } from '../../cluster/client/engine-access.ts';
import { formatCanonicalJson, isJsonObject, tryExactJson } from '../../lib/exact-json.ts';
import { hash48 } from '../../lib/hash.ts';
import { decodeText, errorCodes, type Body } from '../../model/message-body.ts';
import type { CustomStatus, Told } from '../../replication/custom/status.ts';
import { isNodeName } from '../../replication/node-id.ts';
import { quoteStart } from '../../lib/controls.ts';
import { programLimits } from './protocol.ts';

/** A line on standard error that begins with this tells replab the state of the node. */
export const stateMark = 'replab:';

const maxAnswers = 1000;
/**
 * The values of a state line are hashed when a probe asks for them, unless the line is longer than this. Then they are
 * hashed on arrival, because a probe would hash the long lines of all nodes without a pause.
 */
const longCharacters = 256 * 1024;
const writeReplies: ReadonlySet<unknown> = new Set(['write_ok', 'cas_ok', 'add_ok', 'broadcast_ok']);

interface Field {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

const wholeNumber: Field = {
  expected: 'a whole number',
  accepts: (value) => Number.isSafeInteger(value) && (value as number) >= 0,
};

const fields: Readonly<Record<keyof Told | 'values', Field>> = {
  role: {
    expected: 'one word in lower case',
    accepts: (value) => typeof value === 'string' && /^[a-z][a-z-]{0,15}$/.test(value),
  },
  leader: {
    expected: 'the name of a node',
    accepts: (value) => typeof value === 'string' && isNodeName(value),
  },
  epoch: wholeNumber,
  position: wholeNumber,
  values: { expected: 'an object', accepts: isJsonObject },
};

/** The last state line with `values`. They stay in their line, because as objects they can take thirty times the memory. */
interface Printed {
  readonly line: string;
  readonly atMs: number;
  summary?: Pick<CustomStatus, 'keys' | 'digest'>;
}

export class KnownState {
  #reported: Told = { role: null, leader: null, epoch: null, position: null };
  #printed: Printed | null = null;
  /** Infinity while no position is known, so that it cannot be outdated. */
  #positionPrintedMs = Infinity;
  #lastWriteAskedMs = -Infinity;
  #answerCharacters = 0;
  readonly #answers = new Map<string, { readonly value: string | null; readonly atMs: number }>();

  /** Takes a state line. A field that it lacks keeps its value. Returns what is wrong with it, as `it printed …`, or null. */
  notePrinted(line: string): string | null {
    const given = tryExactJson(line.slice(stateMark.length));
    if (!isJsonObject(given))
      return `it printed no JSON object after \`${stateMark}\` in ${quoteStart(line)}`;
    for (const [name, value] of Object.entries(given)) {
      if (!Object.hasOwn(fields, name))
        return `it printed a field other than ${Object.keys(fields).join(', ')} in ${quoteStart(line)}`;
      const { accepts, expected } = fields[name as keyof Told];
      if (value !== null && !accepts(value)) return `its "${name}" is not ${expected} in ${quoteStart(line)}`;
    }

    const { values, ...reported } = given;
    this.#reported = { ...this.#reported, ...reported };
    if (reported.position !== undefined)
      this.#positionPrintedMs = reported.position === null ? Infinity : performance.now();
    if (values !== undefined) this.#printed = values === null ? null : { line, atMs: performance.now() };
    if (isJsonObject(values) && line.length > longCharacters) this.#printed!.summary = summarize(values);
    return null;
  }

  /** Takes a reply to a client. `askedMs`: when the node got the request. */
  noteAnswer(request: Body, reply: Body, askedMs: number): void {
    if (confirmsWrite(request, reply)) this.#lastWriteAskedMs = Math.max(this.#lastWriteAskedMs, askedMs);
    const shown = findShownValue(request, reply);
    if (shown === undefined) return;
    const key = request.key === undefined ? 'read' : decodeText(request.key);
    const value = shown === null ? null : decodeText(shown);

    // The map is in the order of insertion, so the oldest entries make room.
    this.#forgetAnswer(key);
    this.#answerCharacters += value?.length ?? 0;
    for (const oldest of this.#answers.keys()) {
      if (this.#answers.size < maxAnswers && this.#answerCharacters <= programLimits.lineBytes) break;
      this.#forgetAnswer(oldest);
    }
    this.#answers.set(key, { value, atMs: performance.now() });
  }

  report(): Told & Pick<CustomStatus, 'keys' | 'digest' | 'isOutdated'> {
    const printed = this.#printed;
    const isOutdated = this.#isOutdated();
    if (printed === null) return { ...this.#reported, keys: 0, digest: null, isOutdated };
    printed.summary ??= summarize(parseValues(printed));
    return { ...this.#reported, ...printed.summary, isOutdated };
  }

  listValues(): KnownValues {
    const measureAge = (atMs: number): number => Math.round(performance.now() - atMs);
    const printed = this.#printed;
    if (printed === null) {
      const pairs = [...this.#answers].map(
        ([key, { value, atMs }]) => [key, value, measureAge(atMs)] as const,
      );
      return { source: 'answered', pairs };
    }
    const pairs = Object.entries(parseValues(printed)).map(([key, value]) => {
      // The text "1" keeps its quotes, so that it differs from the number.
      const text = typeof value === 'string' && !isJsonText(value) ? value : formatCanonicalJson(value);
      return [key, text, measureAge(printed.atMs)] as const;
    });
    return { source: 'printed', pairs, isOutdated: this.#isOutdated() };
  }

  #forgetAnswer(key: string): void {
    this.#answerCharacters -= this.#answers.get(key)?.value?.length ?? 0;
    this.#answers.delete(key);
  }

  /** The program has confirmed a write that it got after it last printed its position or its values. */
  #isOutdated(): boolean {
    return Math.min(this.#positionPrintedMs, this.#printed?.atMs ?? Infinity) < this.#lastWriteAskedMs;
  }
}

/** The pattern spares most texts a failed parse, whose exception is slow. */
function isJsonText(text: string): boolean {
  return /^\s*(?:["[{]|(?:[\d.e+-]+|true|false|null)\s*$)/i.test(text) && tryExactJson(text) !== undefined;
}

function summarize(values: Body): NonNullable<Printed['summary']> {
  return { keys: Object.keys(values).length, digest: hash48(formatCanonicalJson(values)) };
}

function parseValues({ line }: Printed): Body {
  return (tryExactJson(line.slice(stateMark.length)) as { readonly values: Body }).values;
}

function confirmsWrite({ txn }: Body, { type }: Body): boolean {
  if (type !== 'txn_ok') return writeReplies.has(type);
  return Array.isArray(txn) && txn.some((step) => Array.isArray(step) && step[0] !== 'r');
}

/** The value that a reply shows or confirms. Null: the key is missing. Undefined: the reply says nothing about a value. */
function findShownValue(request: Body, reply: Body): unknown {
  switch (reply.type) {
    case 'read_ok':
      return reply.value ?? reply.messages ?? null;
    case 'write_ok':
      return request.value;
    case 'cas_ok':
      return request.to;
    default:
      return reply.type === 'error' && reply.code === errorCodes.noSuchKey ? null : undefined;
  }
}
