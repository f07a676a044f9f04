/**
 * Parses the commands in a Redis append-only file or replication stream, and describes them for the list of writes that a
 * failover has dropped. `*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$1\r\n1\r\n` is the command `SET x 1`, which is described as
 * `{ action: 'set', values: { key: 'x', value: '1' } }`.
 */
import { isUtf8 } from 'node:buffer';
import type { DroppedRow } from '../../model/dropped-rows.ts';
import { ByteFeed } from '../../node/process/byte-feed.ts';
import { takeBulk, takeLine } from '../../wire/resp/feed.ts';
import type { RedisCommand } from './connection.ts';

/** The logged commands whose first argument is no key, with the index of the key that they change. -1: there is none. */
const keyIndexes = new Map([
  ...['bitop', 'msetex', 'xgroup'].map((name) => [name, 1] as const),
  ...['flushall', 'flushdb', 'function', 'script', 'swapdb'].map((name) => [name, -1] as const),
]);

/** The commands that write a string and have further arguments, with the index of the value of their first key. */
const valueIndexes = new Map(
  Object.entries({ set: 1, mset: 1, msetnx: 1, msetex: 2, setex: 2, psetex: 2, setrange: 2 }),
);

/** The commands of an append-only file or a replication stream, with one character for each byte. */
export async function* decodeCommands(source: AsyncIterable<Buffer>): AsyncGenerator<RedisCommand> {
  const feed = new ByteFeed();
  let command: string[] = [];
  let wordCount = 0;
  /** The length of the word that comes next; null if a line with a count or a length comes next. */
  let bulkBytes: number | null = null;
  for await (const chunk of source) {
    feed.push(chunk);
    for (;;) {
      const text: string | null | false =
        bulkBytes === null ? takeLine(feed, 1024, 'latin1') : takeBulk(feed, bulkBytes, 'latin1');
      if (text === null) break;
      if (text === false) throw new Error('a command is damaged');

      if (bulkBytes !== null) {
        bulkBytes = null;
        command.push(text);
        if (command.length < wordCount) continue;
        yield command;
        command = [];
        wordCount = 0;
      } else if (wordCount > 0 && /^\$\d+$/.test(text)) bulkBytes = Number(text.slice(1));
      else if (wordCount === 0 && /^\*\d+$/.test(text)) wordCount = Number(text.slice(1));
      // The stream begins with `+` replies, and `aof-timestamp-enabled` writes `#` lines.
      else if (wordCount > 0 || !/^(?:[+#]|$)/.test(text))
        throw new Error(`it has the line ${JSON.stringify(text.slice(0, 80))}`);
    }
  }
}

/** `database` is null for the cluster's default database. */
export function describeWrite(command: RedisCommand, database: string | null): DroppedRow {
  const [name, ...logged] = command.map((bytes) => printBytes(bytes));
  const action = name!.toLowerCase();
  const keyIndex = keyIndexes.get(action) ?? 0;
  const key = logged[keyIndex];
  const valueIndex = valueIndexes.get(action);
  const rest = logged.filter((_, i) => (valueIndex === undefined ? i !== keyIndex : i === valueIndex));
  const words = rest.map((word) =>
    rest.length > 1 && /^$|[\s']/.test(word) ? `'${word.replaceAll("'", "\\'")}'` : word,
  );
  const values = {
    ...(key !== undefined && { key }),
    ...(rest.length > 0 && { value: words.join(' ') }),
    ...(database !== null && { database }),
  };
  return { action, table: null, values, arguments: logged };
}

/** Bytes that are no text get the escapes of redis-cli. */
function printBytes(latin1: string): string {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  return latin1.replaceAll(
    /[^ -~]|\\/g,
    (byte) => `\\x${byte.codePointAt(0)!.toString(16).padStart(2, '0')}`,
  );
}
