/** The messages of Maelstrom's protocol, and the limits on what a program may print. */
import type { Body } from '../../model/message-body.ts';
import { isJsonObject, tryExactJson } from '../../lib/exact-json.ts';
import { quoteStart } from '../../lib/controls.ts';
import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { count } from '../../lib/text.ts';

export interface Envelope {
  readonly id?: unknown;
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export const programLimits = {
  /** As in Maelstrom. */
  initMs: 10_000,
  lineBytes: 4 * 1024 * 1024,
  /** The levels of nesting in a line. A message to another node may have more, because it travels as text. */
  depth: 5000,
  /** A program may print these amounts in each second, on each of its two outputs. */
  linesPerS: 20_000,
  bytesPerS: 32 * 1024 * 1024,
  /** The log keeps this much of each process's standard error. */
  logBytes: 16 * 1024 * 1024,
  /** The services together keep requests of this size. */
  serviceBytes: 64 * 1024 * 1024,
  /** While a program leaves this much unread, the requests of clients and the answers of services get lost. */
  unreadBytes: 8 * 1024 * 1024,
} as const;

/** `subject` begins the clause, as in `it printed a message`. Null if the line is within the limit of nesting. */
export function describeTooDeep(subject: string, line: string): string | null {
  const { depth } = programLimits;
  if (line.length <= depth || !isJsonDeeperThan(line, depth)) return null;
  return `${subject} with more than ${depth.toLocaleString('en-US')} levels of nesting: ${quoteStart(line)}`;
}

/** Reads a line of standard output. A text says what is wrong with it, as a clause that begins with `it`. */
export function parseEnvelope(line: string): Envelope | string {
  if (line.startsWith('\uFEFF')) return `it printed a byte order mark before ${quoteStart(line.slice(1))}`;
  const value = tryExactJson(line);
  if (!isJsonObject(value)) {
    const rule = /^\s*\{/.test(line)
      ? 'each message is one whole JSON object on one line'
      : 'debug text belongs on standard error';
    return `it printed ${quoteStart(line)} on standard output, which is no message; ${rule}`;
  }
  const lacking = ['src', 'dest'].find((name) => typeof value[name] !== 'string');
  if (lacking !== undefined) return `it printed a message whose "${lacking}" is no name: ${quoteStart(line)}`;
  if (!isJsonObject(value.body)) return `it printed a message whose "body" is no object: ${quoteStart(line)}`;
  return value as unknown as Envelope;
}

const briefCharacters = 64;
const routineFields = new Set(['type', 'msg_id', 'in_reply_to']);

/** `key=x entry={ value=1 }`: the first fields of a body. It runs for each message, so it looks into no large value. */
export function abridgeBody(body: Body, depth = 0): string {
  let brief = '';
  for (const name in body) {
    if (brief.length > briefCharacters) break;
    if (!routineFields.has(name)) brief += ` ${name}=${abridgeValue(body[name], depth)}`;
  }
  return brief.slice(1);
}

function abridgeValue(value: unknown, depth: number): string {
  if (typeof value === 'string') return value.slice(0, briefCharacters);
  if (isJsonObject(value)) return depth < 2 ? `{ ${abridgeBody(value, depth + 1)} }` : '{…}';
  if (!Array.isArray(value)) return JSON.stringify(value);
  if (value.length > 4 || depth >= 2) return `[${count(value.length, 'item')}]`;
  return `[${value.map((item) => abridgeValue(item, depth + 1)).join()}]`;
}
