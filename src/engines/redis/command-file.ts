import {
  DumpError,
  type Dump,
  type DumpReader,
  type DumpStatement,
  type DumpTarget,
  type DumpText,
} from '../../cluster/client/dumps/contract.ts';
import { batchStatements } from '../../cluster/client/dumps/batch.ts';
import { DumpCursor } from '../../cluster/client/dumps/cursor.ts';
import { refuseOpenTransaction } from '../../cluster/client/dumps/sentences.ts';
import { decodeDumpText } from '../../cluster/client/dumps/text.ts';
import { useAndClose } from '../../cluster/servers/closing.ts';
import { readCommandAt, splitCliLine } from '../../wire/resp/command-text.ts';
import { listItems, RedisConnection, type RedisCommand } from './connection.ts';

interface FileCommand extends DumpStatement {
  readonly words: RedisCommand;
}

interface CommandFile extends Dump {
  listStatements(): Iterable<FileCommand>;
}

/** These act on one server or on the connection, and some of them can write files or load code. */
const notForData =
  /^(?:acl|auth|client|config|debug|failover|hello|migrate|module|monitor|[ps]?(?:un)?subscribe|p?sync|quit|replconf|replicaof|reset|shutdown|slaveof)$/i;

/** Reads commands as `redis-cli < FILE` takes them, one on each line, and in RESP as `redis-cli --pipe` does. */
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
    if (cursor.peek().startsWith('*')) {
      const { at, text, found } = cursor.take(readCommandAt);
      if (found.words === null) throw new DumpError(at, 'the command is not valid RESP, or is cut off');
      yield { at, text, words: found.words };
      continue;
    }
    const { at, text } = cursor.takeLine();
    if (text.startsWith('#')) continue;
    const words = splitCliLine(text);
    if (words === null) throw new DumpError(at, 'a quote is not closed, or no space follows it');
    yield { at, text, words };
  }
}

async function sendCommands(files: Iterable<CommandFile>, target: DumpTarget): Promise<void> {
  const connection = await RedisConnection.open(target.findEndpoint(target.node), target.signal);
  await useAndClose(connection, target.signal, async () => {
    for (const file of files)
      for (const batch of batchStatements(file.listStatements(), () => true)) {
        target.advance(batch[0]!.at);
        for (const [i, reply] of (await connection.send(...batch.map(({ words }) => words))).entries()) {
          // The reply to EXEC has those of the commands before it.
          const error = [reply, ...listItems(reply)].find((one) => one.kind === 'error');
          if (error !== undefined) throw new DumpError(batch[i]!.at, decodeDumpText(error.text).trim());
        }
      }
  });
}
