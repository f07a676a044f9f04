import {
  guaranteeWords,
  guarantees,
  parseGuarantees,
  type Guarantee,
} from '../../../cluster/client/session/guarantees.ts';
import { badToken, parseToken, type SessionToken } from '../../../cluster/client/session/token.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { checkJsonDepth } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { parseShards } from '../../../replication/log/token.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { identityWords } from '../../cli/cluster-words.ts';
import { files, listOf } from '../../cli/completes.ts';
import type { Context, ValuesOf } from '../../cli/command.ts';
import { readTextFile, warnOfRepeatedField } from '../../../cluster/user-files/input.ts';
import { withCompletion, duration, flag, text, UsageError } from '../../cli/params.ts';

/** The options of all commands on keys that set the user and the guarantees. */
export const sessionOptions = {
  as: withCompletion(
    identityWords,
    text('NAME', "run in this user's session, which tracks reads and writes", parseIdentity),
  ),
  guarantee: withCompletion(
    listOf(...guaranteeWords),
    text('GUARANTEE,…', `session guarantees: ${guaranteeWords.join(', ')}`),
  ),
  token: withCompletion(
    files,
    text('FILE|TEXT', 'a session token from another device: a file, its text, or a position'),
  ),
  wait: duration('the longest time that a read waits for a replica to catch up with the session', 1000),
  'show-epoch': flag('send the highest epoch that this user has seen, to fence a deposed leader'),
};

export type SessionWords = ValuesOf<typeof sessionOptions>;

export const guaranteeNotes: readonly string[] = [
  `\`--guarantee\` accepts: ${Object.entries(guarantees)
    .map(([name, means]) => `\`${name}\` (${means})`)
    .join(
      ', ',
    )}. \`monotonic\` means both monotonic guarantees, and \`causal\` all four. A guarantee needs \`--as\` or \`--token\`.`,
];

export function parseIdentity(word: string): string {
  if (!/^[\p{L}\p{N}][\p{L}\p{M}\p{N}_.@-]*$/u.test(word))
    throw new UsageError(
      'a name of letters, digits and . _ - @, such as alice, with a letter or digit first',
    );
  // It becomes the name of a file.
  if (Buffer.byteLength(word) > 64) throw new UsageError('a name of at most 64 bytes in UTF-8');
  return word;
}

/** A token without `--guarantee` asks for all guarantees. */
export function guaranteesIn({ as, guarantee, token }: SessionWords): readonly Guarantee[] {
  if (guarantee === null) return token === null ? [] : parseGuarantees('causal');
  if (as === null && token === null) {
    throw new ReplabError('usage', {
      message: 'A guarantee needs a session: add `--as NAME` or `--token`.',
    });
  }
  return parseGuarantees(guarantee);
}

export function showsEpoch({ as, token, 'show-epoch': isAsked }: SessionWords): boolean {
  if (isAsked && as === null && token === null)
    throw new ReplabError('usage', {
      message: '--show-epoch needs a session: add `--as NAME` or `--token`.',
    });
  return isAsked;
}

/** Reads a token from a file or from its text, or makes one from positions as answers show them: `1@n1/7`. */
export async function tokenIn(
  context: Context,
  word: string,
  { name, spec, kind, incarnation }: ClusterConnection,
): Promise<SessionToken> {
  const shards = parseShards(word);
  if (shards !== null) {
    if (!kind.rules.hasCommonLog)
      throw badToken(word, `A position says nothing about the order of writes in the mode ${spec.mode}`);
    if (spec.shards > 1 && !word.includes('='))
      throw badToken(word, `The cluster has ${spec.shards} shards: add the shard, such as 1=${word}`);
    const texts = Object.entries(shards).map(
      ([shard, positions]) => [shard, positions.map(formatPosition)] as const,
    );
    return {
      schema: 'replab.token/1',
      cluster: name,
      mode: spec.mode,
      // A position does not say to which data it belongs, so replab assumes the current data.
      life: incarnation(),
      shards: Object.fromEntries(texts.map(([shard, seen]) => [shard, { wrote: seen, read: seen }])),
    };
  }
  const parse = (json: string, source: string, subject = source): ReturnType<typeof parseToken> => {
    const token = parseToken(checkJsonDepth(json, subject, inputLimits.token), source);
    warnOfRepeatedField(context, subject, json, JSON.parse(json));
    return token;
  };
  if (word.trimStart().startsWith('{')) return parse(word, 'the token', 'The token');
  try {
    return parse(await readTextFile(context, word, inputLimits.token), word);
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    throw badToken(
      word,
      `It is not a position, not JSON, and not a file that replab can read (${(error as NodeJS.ErrnoException).code})`,
    );
  }
}
