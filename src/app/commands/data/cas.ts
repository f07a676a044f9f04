import { historyValue } from '../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { defineCommand } from '../../cli/command.ts';
import { count } from '../../../lib/text.ts';
import { effectCheckOfKey, writeKeys, writeOptions } from '../shared/key-value.ts';
import { checkWord, keyArg } from '../shared/values.ts';
import { flag, mayBeEmpty, several } from '../../cli/params.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { runs } from '../../cli/abilities.ts';

export const casCommand = defineCommand({
  name: 'cas',
  needs: runs('cas'),
  summary: 'compare and set a key; exit with 8 if it has another value',
  args: {
    key: keyArg,
    words: mayBeEmpty(several('EXPECTED NEW', 'the expected value and the new value', false)),
  },
  options: {
    absent: flag('expect that the key does not exist; omit EXPECTED'),
    delete: flag('delete the key; omit NEW'),
    ...writeOptions,
  },
  effectCheck: ({ args }) => effectCheckOfKey(args.key),
  mainOptions: ['absent', 'delete', 'at', 'as'],
  examples: [
    { run: 'replab cas x 1 2', does: 'change x from 1 to 2' },
    { run: 'replab cas lock mine --absent', does: 'acquire the lock if it is free' },
    { run: 'replab cas lock mine --delete', does: 'release the lock, if it is still mine' },
  ],
  async run(context, { args, options }) {
    const { expected, value } = wordsOf(args.words, options);
    const { json, confirm, note, answered } = await writeKeys(
      context,
      { kind: 'cas', key: args.key, expected, value },
      { f: 'cas', key: args.key, value: [historyValue(expected), historyValue(value)] },
      options,
      (done) => (resultAs('cas', done).swapped ? 'ok' : 'fail'),
    );
    const { swapped, value: now } = resultAs('cas', answered);
    return {
      kind: 'document',
      json: { schema: 'replab.cas/1', key: args.key, expected, swapped, value: now, ...json },
      note: () => note,
      exit: swapped ? exitCodes.ok : exitCodes.refused,
      text: (style) =>
        swapped
          ? confirm(style)
          : `${style.caution('not changed')}: ${escapeControls(args.key)} ${now === null ? 'does not exist' : `is ${JSON.stringify(now)}`}`,
    };
  },
});

function wordsOf(
  words: readonly string[],
  { absent, delete: remove }: { readonly absent: boolean; readonly delete: boolean },
): { readonly expected: string | null; readonly value: string | null } {
  const wanted = [...(absent ? [] : ['EXPECTED']), ...(remove ? [] : ['NEW'])];
  if (words.length !== wanted.length) {
    const said = wanted.length === 0 ? 'nothing' : wanted.join(' and ');
    throw usageError(
      'cas',
      `After KEY, this command takes ${said}; you gave ${count(words.length, 'word')}.`,
    );
  }
  const rest = words.map((word) => checkWord(word, 'value'));
  const expected = absent ? null : rest.shift()!;
  return { expected, value: remove ? null : rest[0]! };
}
