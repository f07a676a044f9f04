import { usageError } from '../../../cluster/control/errors/errors.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { maxKeyBytes, maxValueBytes } from '../../../replication/requests/limits.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { historyValue } from '../../../cluster/client/manual-history.ts';
import { warnOfHints } from '../shared/holders.ts';
import { effectCheckOfKey, writeKeys, writeOptions } from '../shared/key-value.ts';
import { checkWord, countedMore, valueOfBytes, keyArg } from '../shared/values.ts';
import { siblingsIn } from '../../../cluster/client/node-connection.ts';
import { files } from '../../cli/completes.ts';
import { quoted } from '../../text/quoted.ts';
import { writeLevel } from '../shared/replica-options.ts';
import { readInput } from '../../../cluster/user-files/input.ts';
import { withCompletion, mayBeEmpty, optional, text } from '../../cli/params.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { didYouMean } from '../../../lib/closest-word.ts';

export const putCommand = defineCommand({
  name: 'put',
  summary: 'set a key, and print how many replicas have the write',
  notes: [
    'replab finds a node that accepts the write. Exit code 8: the write was rejected and had no effect. Exit code 9: the node did not respond in time, or too few replicas did; the write may have happened, or may still happen.',
    'With automatic failover, the command waits for the new leader until --timeout, unless too few nodes are running to elect one. It never retries a write whose outcome is unknown.',
    `Keys and values are text. A key has at most ${maxKeyBytes / 1024} KiB, a value at most ${maxValueBytes / 1024 / 1024} MiB (${countedMore}). Larger ones are rejected with exit code 8.`,
    'In leaderless mode, concurrent writes leave a key with several values (siblings), which `put` prints. With `--as`, a write replaces the values that this user has read, and leaves the others. The values that `put` prints count as read. Without `--as`, it first reads the key, and replaces all values that it finds; `--w` also sets how many replicas it reads.',
    'CouchDB differs: it rejects a write by a user who has not read the newest value, and a key has at most 2048 bytes. See `replab help couchdb`.',
    'In multi-leader mode, the nearest leader accepts the write, and a value has at most 1 MiB. See `replab help multi-leader`.',
    'Write `--` before a key or a value that begins with a dash. If VALUE is `-`, the value is read from standard input verbatim.',
  ],
  args: {
    key: keyArg,
    value: mayBeEmpty(optional('VALUE', 'text, or - for standard input')),
  },
  options: {
    file: withCompletion(files, text('PATH', 'read the value verbatim from a file')),
    w: writeLevel,
    ...writeOptions,
  },
  effectCheck: ({ args }) => effectCheckOfKey(args.key),
  mainOptions: ['at', 'as', 'w', 'region', 'file'],
  examples: [
    { run: 'replab put x 1', does: 'set x to 1' },
    { run: 'replab put x 3 --as alice', does: "write in alice's session" },
    { run: 'echo hello | replab put greeting -', does: 'read the value from standard input' },
    { run: 'replab put -- -dash "two words"', does: 'set a key that begins with a dash' },
    {
      run: 'replab put x 3 --region ap',
      does: 'write as a client in the region ap, far from the leader',
    },
    { run: 'replab put x 2 --at @leader', does: 'write only to the current leader' },
    { run: 'replab put x 2 --w all', does: 'wait until all replicas of x have the write (leaderless)' },
  ],
  async run(context, { args, options }) {
    const value = await valueFor(context, args, options.file);
    const { json, confirm, note, legend, answered, isOverruled } = await writeKeys(
      context,
      { kind: 'put', key: args.key, value },
      { f: 'write', key: args.key, value: historyValue(value) },
      options,
    );
    const values = siblingsIn(answered);
    const kept = isOverruled
      ? `\n${escapeControls(args.key)} keeps a newer value: ${values!.map(quoted).join(', ')}`
      : '';
    const others =
      (values ?? []).length < 2 ? kept : `\n${escapeControls(args.key)} has ${severalValues(values!)}`;
    return {
      kind: 'document',
      json: { schema: 'replab.put/1', key: args.key, ...json, ...(values === null ? {} : { values }) },
      // Only a terminal gets the legend, because scripts read this text.
      text(style, columns) {
        const explained = columns === undefined ? null : legend(style);
        return `${confirm(style)}${others}${explained === null ? '' : `\n${style.dim(explained)}`}`;
      },
      note: () => note || warnOfHints(json),
    };
  },
});

/** `2 values now: "milk", "eggs"`. */
function severalValues(values: readonly string[]): string {
  return `${values.length} values now: ${values.map(quoted).join(', ')}`;
}

async function valueFor(
  context: Context,
  { key, value: word }: { readonly key: string; readonly value: string | null },
  file: string | null,
): Promise<string> {
  if (file !== null && word !== null) throw usageError('put', 'Use either VALUE or --file.');
  if (file !== null) return valueOfBytes(await readInput(context, file, inputLimits.value), file);
  if (word === null) {
    const [, name, given] = /^([^=]+)=(.+)$/.exec(key) ?? [];
    const meant = name === undefined ? '' : didYouMean(`put ${quoteWord(name)} ${quoteWord(given!)}`);
    throw usageError(
      'put',
      `The value is missing: add VALUE, or --file PATH, or - for standard input.${meant}`,
    );
  }
  return word === '-'
    ? valueOfBytes(await readInput(context, word, inputLimits.value), 'Standard input')
    : checkWord(word, 'value');
}
