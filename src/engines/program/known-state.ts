import type { KnownValues } from '../../cluster/client/engine-access.ts';
import { formatCanonicalJson, isJsonObject, tryExactJson } from '../../lib/exact-json.ts';
import { hash48 } from '../../lib/hash.ts';
import { decodeText, errorCodes, type Body } from '../../model/message-body.ts';
import type { CustomStatus, Told } from '../../replication/custom/status.ts';
import { isNodeName } from '../../replication/node-id.ts';
import { quoteStart } from '../../lib/controls.ts';

/** A line on standard error that begins with this tells replab the state of the node. */
export const stateMark = 'replab:';

const maxAnswers = 1000;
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

/** All that replab knows of one process without asking it: its marked lines, and its answers to clients. */
export class KnownState {
  #told: Told = { role: null, leader: null, epoch: null, position: null };
  #printed: { readonly values: Body; readonly atMs: number; digest?: number } | null = null;
  #positionMs = Infinity;
  #writtenMs = -Infinity;
  readonly #answers = new Map<string, { readonly value: string | null; readonly atMs: number }>();

  /** Takes a marked line. A field that it lacks keeps its value. Returns the mistake in it as a clause, or null. */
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
    const { values, ...told } = given;
    this.#told = { ...this.#told, ...told };
    if (told.position !== undefined) this.#positionMs = told.position === null ? Infinity : performance.now();
    if (values !== undefined)
      this.#printed = values === null ? null : { values: values as Body, atMs: performance.now() };
    return null;
  }

  /** `askedMs`: when the node got the request. */
  noteAnswer(request: Body, reply: Body, askedMs: number): void {
    if (confirmsWrite(request, reply)) this.#writtenMs = Math.max(this.#writtenMs, askedMs);
    const shown = findShownValue(request, reply);
    if (shown === undefined) return;
    const key = request.key === undefined ? 'read' : decodeText(request.key);
    this.#answers.delete(key);
    this.#answers.set(key, { value: shown === null ? null : decodeText(shown), atMs: performance.now() });
    if (this.#answers.size > maxAnswers) this.#answers.delete(this.#answers.keys().next().value!);
  }

  report(): Told & Pick<CustomStatus, 'keys' | 'digest' | 'isOutdated'> {
    const [printed, isOutdated] = [this.#printed, this.#isOutdated()];
    if (printed === null) return { ...this.#told, keys: 0, digest: null, isOutdated };
    printed.digest ??= hash48(formatCanonicalJson(printed.values));
    return {
      ...this.#told,
      keys: Object.keys(printed.values).length,
      digest: printed.digest,
      isOutdated,
    };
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
    const pairs = Object.entries(printed.values).map(([key, value]) => {
      // The text "1" keeps its quotes, so that it differs from the number.
      const text =
        typeof value === 'string' && tryExactJson(value) === undefined ? value : formatCanonicalJson(value);
      return [key, text, measureAge(printed.atMs)] as const;
    });
    return { source: 'printed', pairs, isOutdated: this.#isOutdated() };
  }

  #isOutdated(): boolean {
    return Math.min(this.#positionMs, this.#printed?.atMs ?? Infinity) < this.#writtenMs;
  }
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
