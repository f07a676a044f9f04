import {
  DumpError,
  type DumpReader,
  type DumpStatement,
  type DumpTarget,
} from '../../cluster/client/dumps/contract.ts';
import {
  batchStatements,
  decodeDumpText,
  findLineEnd,
  refuseOpenTransaction,
  skipComments,
} from '../../cluster/client/dumps/scan.ts';
import { useAndClose } from '../../cluster/servers/closing.ts';
import { readCommandAt, splitCliLine } from '../../wire/resp/command-text.ts';
import { listItems, RedisConnection, type RedisCommand } from './connection.ts';

interface FileCommand extends DumpStatement {
  readonly words: RedisCommand;
}

/** These act on one server or on the connection, and some of them can write files or load code. */
const notForData =
  /^(?:acl|auth|client|config|debug|failover|hello|migrate|module|monitor|[ps]?(?:un)?subscribe|p?sync|quit|replconf|replicaof|reset|shutdown|slaveof)$/i;

/** Reads commands as `redis-cli < FILE` takes them, one on each line, and in RESP as `redis-cli --pipe` does. */
export const redisCommandReader: DumpReader = {
  binaryStart: /^(?:\*\d+\r\n|(?:REDIS|VALKEY)\d{3})/,
  read(text) {
    if (/^(?:REDIS|VALKEY)\d{3}/.test(text))
      throw new DumpError(0, 'this is a snapshot (RDB), and replab loads only commands');
    const commands: FileCommand[] = [];
    for (
      let at = 0;
      (at = skipComments(text, at, /#/y, {})) < text.length;
      at += commands.at(-1)!.text.length
    ) {
      const command = (text[at] === '*' ? readArray : readLine)(text, at);
      if (notForData.test(command.words[0]!))
        throw new DumpError(
          at,
          `${command.words[0]} writes no data that Redis replicates. For a setting, use --config`,
        );
      commands.push(command);
    }
    const bound = commands.findLast(({ words }) => /^(?:multi|exec|discard)$/i.test(words[0]!));
    if (bound?.words[0]!.toLowerCase() === 'multi') throw refuseOpenTransaction(bound.at, 'EXEC');
    return {
      statements: commands,
      inner: commands,
      fitsRequest: 'never',
      load: (target) => sendCommands(commands, target),
    };
  },
};

function readLine(text: string, at: number): FileCommand {
  const line = text.slice(at, findLineEnd(text, at));
  const words = splitCliLine(line);
  if (words === null) throw new DumpError(at, 'a quote is not closed, or no space follows it');
  return { at, text: line, words };
}

function readArray(text: string, at: number): FileCommand {
  const command = readCommandAt(text, at);
  if (command === null) throw new DumpError(at, 'the command is not valid RESP, or is cut off');
  return { at, text: text.slice(at, command.end), words: command.words };
}

async function sendCommands(commands: readonly FileCommand[], target: DumpTarget): Promise<void> {
  const connection = await RedisConnection.open(target.findEndpoint(target.node), target.signal);
  await useAndClose(connection, target.signal, async () => {
    for (const batch of batchStatements(commands, () => true)) {
      target.advance(batch[0]!.at);
      for (const [i, reply] of (await connection.send(...batch.map(({ words }) => words))).entries()) {
        // The reply to EXEC has those of the commands before it.
        const error = [reply, ...listItems(reply)].find((one) => one.kind === 'error');
        if (error !== undefined) throw new DumpError(batch[i]!.at, decodeDumpText(error.text).trim());
      }
    }
  });
}
