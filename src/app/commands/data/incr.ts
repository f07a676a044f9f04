import { historyValue } from '../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { defineCommand, type Arg } from '../../cli/command.ts';
import { effectCheckOfKey, writeKeys, writeOptions } from '../shared/key-value.ts';
import { keyArg } from '../shared/values.ts';
import { UsageError } from '../../cli/params.ts';
import { runs } from '../../cli/abilities.ts';

const by: Arg<string> = {
  placeholder: 'BY',
  summary: 'the number to add (default 1); write `--` before a negative number',
  required: false,
  several: false,
  parse([word = '1']) {
    if (!/^[+-]?\d{1,19}$/.test(word)) throw new UsageError('a whole number with at most 64 bits');
    return word.replace(/^\+/, '');
  },
};

export const incrCommand = defineCommand({
  name: 'incr',
  needs: runs('incr'),
  summary: 'increment an integer key; a missing key counts as 0',
  notes: [
    'The command is not idempotent: after exit code 9 (outcome unknown), read the key before you retry.',
    "In multi-leader mode, the key becomes a CRDT counter that sums all leaders' increments.",
  ],
  args: { key: keyArg, by },
  options: writeOptions,
  effectCheck: ({ args }) => effectCheckOfKey(args.key),
  mainOptions: ['at', 'as', 'region', 'as-app'],
  examples: [
    { run: 'replab incr visits', does: 'add 1' },
    { run: 'replab incr -- visits -5', does: 'subtract 5' },
  ],
  async run(context, { args, options }) {
    const { json, receipt, note, answered } = await writeKeys(
      context,
      { kind: 'incr', key: args.key, by: args.by },
      { f: 'incr', key: args.key, value: historyValue(args.by) },
      options,
    );
    const { value } = resultAs('integer', answered);
    return {
      kind: 'document',
      json: { schema: 'replab.incr/1', key: args.key, value, ...json },
      text: (style) => `${value}  ${style.dim(`at ${receipt}`)}`,
      note: () => note,
    };
  },
});
