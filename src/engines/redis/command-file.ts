/**
 * Loads a file of Redis commands for `--init`. A command is a line as `redis-cli < FILE` takes it, such as `SET a "b c"`, or
 * is in RESP, Redis's wire protocol, as for `redis-cli --pipe`. `check` reads the whole file before anything is sent.
 *
 * Ordinary commands are split into words and pipelined in batches. A long command (above about 128 KiB, such as a SET of a
 * large value) is never held in memory: only its name and its place in the file are kept, and it is streamed from there.
 */
import {
  DumpError,
  type Dump,
  type DumpReader,
  type DumpStatement,
  type DumpTarget,
  type DumpText,
} from '../../cluster/init/dumps/contract.ts';
import { batchStatements } from '../../cluster/init/dumps/batch.ts';
import { DumpCursor } from '../../cluster/init/dumps/cursor.ts';
import { refuseOpenTransaction } from '../../cluster/init/dumps/sentences.ts';
import { decodeDumpText, sendRange } from '../../cluster/init/dumps/text.ts';
import { useAndClose } from '../../cluster/servers/drivers/closing.ts';
import { readCommandAt, splitCliLine } from '../../wire/resp/command-text.ts';
import { listItems, RedisConnection, type RedisCommand } from './connection.ts';
import { measureLongLine, skipRespCommand } from './long-command.ts';

interface FileCommand extends DumpStatement {
  /** The name and the arguments. A long command has only its name here, and its range of the file in `whole`. */
  readonly words: RedisCommand;
  /** Only a long command has this. It yields the command in RESP, piece by piece. */
  readonly encode?: (target: DumpTarget) => Iterable<string>;
}

interface CommandFile extends Dump {
  listStatements(): Iterable<FileCommand>;
}

/** These act on one server or on the connection, and some of them can write files or load code. */
const notForData =
  /^(?:acl|auth|client|config|debug|failover|hello|migrate|module|monitor|[ps]?(?:un)?subscribe|p?sync|quit|replconf|replicaof|reset|shutdown|slaveof)$/i;

export const redisCommandReader: DumpReader<CommandFile> = {
  binaryStart: /^(?:\*\d+\r\n|(?:REDIS|VALKEY)\d{3})/,
  load: sendCommands,
  *check(text) {
    if (/^(?:REDIS|VALKEY)\d{3}/.test(text.read(0, 9)))
      throw new DumpError(0, 'this is a snapshot (RDB), and replab loads only commands');
    let openAt: number | null = null;
    for (const command of splitCommands(text)) {
      const { at, words } = command;
      if (notForData.test(words[0]!))
        throw new DumpError(
          at,
          `${words[0]} writes no data that Redis replicates. For a setting, use --config`,
        );
      if (/^(?:multi|exec|discard)$/i.test(words[0]!)) openAt = /^multi$/i.test(words[0]!) ? at : null;
      yield command;
    }
    if (openAt !== null) throw refuseOpenTransaction(openAt, 'EXEC');
    return {
      listStatements: () => splitCommands(text),
      isWrapped: false,
      fitsRequest: false,
      mayLoadAfter: () => true,
    };
  },
};

function* splitCommands(file: DumpText): Generator<FileCommand> {
  for (const cursor = new DumpCursor(file); cursor.skipBlanks();) {
    if (cursor.peek().startsWith('#')) cursor.takeLine();
    else yield cursor.peek().startsWith('*') ? takeRespCommand(cursor, file) : takeLineCommand(cursor);
  }
}

function takeRespCommand(cursor: DumpCursor, file: DumpText): FileCommand {
  const { at, text, found } = cursor.take(readCommandAt);
  if (found.words !== null) return { at, text, words: found.words };

  // The command is either invalid or long. Go back to its start, and follow its length fields to find out.
  cursor.at = at;
  const name = skipRespCommand(cursor);
  if (name === null) throw new DumpError(at, 'the command is not valid RESP, or is cut off');
  const whole = { file, at, end: cursor.at };
  return { at, text, whole, words: [name], encode: (target) => sendRange(whole, target) };
}

function takeLineCommand(cursor: DumpCursor): FileCommand {
  const { at, text, whole } = cursor.takeLine();
  if (whole === undefined) {
    const words = splitCliLine(text);
    if (words !== null) return { at, text, words };
  } else {
    // The line is long, and `text` is only its start. RESP needs the length of each word first, so measure them now.
    const long = measureLongLine(whole);
    if (long !== null) return { at, text, whole, words: [long.name], encode: () => long.encode() };
  }
  throw new DumpError(at, 'a quote is not closed, or no space follows it');
}

async function sendCommands(files: Iterable<CommandFile>, target: DumpTarget): Promise<void> {
  const connection = await RedisConnection.open(target.findEndpoint(target.node), target.signal);
  await useAndClose(connection, target.signal, async () => {
    for (const file of files)
      for (const batch of batchStatements(file.listStatements(), () => true)) {
        // A long command is always alone in its batch.
        const { at, encode } = batch[0]!;
        target.advance(at);
        const replies =
          encode === undefined
            ? await connection.send(...batch.map(({ words }) => words))
            : [await connection.sendPieces(encode(target))];
        for (const [i, reply] of replies.entries()) {
          // The reply to EXEC is an array with the replies to the commands of the transaction.
          const error = [reply, ...listItems(reply)].find((one) => one.kind === 'error');
          if (error !== undefined) throw new DumpError(batch[i]!.at, decodeDumpText(error.text).trim());
        }
      }
  });
}
