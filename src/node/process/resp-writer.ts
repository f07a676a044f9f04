import { unreachable } from '../../lib/assert.ts';
import { ok, type Reply, type RespValue, type RespVersion } from './resp-value.ts';

/** Encodes a reply as latin1 text, with one character for each byte, so that its length is its size. */
export function encodeReply(value: Reply, version: RespVersion): string {
  switch (value.kind) {
    case 'simple':
      return value === ok ? '+OK\r\n' : `+${encodeUtf8(joinLines(value.text))}\r\n`;
    case 'error':
      return `-${encodeUtf8(joinLines(truncateError(value.text)))}\r\n`;
    case 'integer':
      return `:${value.value}\r\n`;
    case 'bulk':
      return encodeBulk(encodeUtf8(value.text));
    case 'bytes':
      return encodeBulk(value.latin1);
    case 'null':
      return version === 3 ? '_\r\n' : '$-1\r\n';
    case 'array':
      return encodeArray(value.items, version);
    case 'map': {
      const head = version === 3 ? `%${value.pairs.length}` : `*${value.pairs.length * 2}`;
      return value.pairs.reduce(
        (text, [key, item]) => text + encodeReply(key, version) + encodeReply(item, version),
        `${head}\r\n`,
      );
    }
    default:
      return unreachable(value);
  }
}

/** Encodes a command as an array of bulk strings. Send the text in `encoding`. */
export function encodeCommand(args: readonly string[], encoding: 'utf8' | 'latin1' = 'utf8'): string {
  return args.reduce(
    (text, arg) => `${text}$${Buffer.byteLength(arg, encoding)}\r\n${arg}\r\n`,
    `*${args.length}\r\n`,
  );
}

function encodeBulk(latin1: string): string {
  return `$${latin1.length}\r\n${latin1}\r\n`;
}

/** Returns the UTF-8 bytes of `text` as latin1 text. Text that has as many bytes as characters is ASCII. */
function encodeUtf8(text: string): string {
  return Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString('latin1');
}

function encodeArray(items: readonly RespValue[], version: RespVersion): string {
  return items.reduce((text, item) => text + encodeReply(item, version), `*${items.length}\r\n`);
}

const maxErrorLength = 2000;

/**
 * An error can quote megabytes of input, as in `near "aaa…aaa": syntax error`. A client drops the connection at so long a
 * line, and then cannot know that the command was refused. The start has the code, and the end often has the reason.
 * `UNKNOWN` quotes no input, and its causal context must stay whole.
 */
function truncateError(text: string): string {
  if (text.length <= maxErrorLength || text.startsWith('UNKNOWN ')) return text;
  return `${text.slice(0, maxErrorLength / 2)}…${text.slice(-maxErrorLength / 2)}`;
}

/** A line break in the text would end the reply too early. */
function joinLines(text: string): string {
  return text.replaceAll(/[\r\n]+/g, ' ');
}
