import type { RecordedOp } from '../../../cluster/client/manual-history.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { defineCommand } from '../../cli/command.ts';
import { warnOfHints } from '../shared/holders.ts';
import { effectCheckOfKey, writeKeys, writeOptions } from '../shared/key-value.ts';
import { checkWord } from '../shared/values.ts';
import { several } from '../../cli/params.ts';
import { writeLevel } from '../shared/replica-options.ts';
import { escapeControls } from '../../../lib/controls.ts';

export const delCommand = defineCommand({
  name: 'del',
  summary: 'delete keys, and print how many of them existed',
  notes: [
    'In leaderless mode, each key has its own replicas, so the command accepts only one key. If the `--as` user has read or written the key, it deletes only the values that this user has seen. Otherwise it reads the key, and deletes all values that it finds. `--w` also sets how many replicas it reads.',
    'In a cluster with several shards, all keys of one command must be in the same shard. To ensure that, use a hash tag, as in `cart:{alice}` and `name:{alice}`.',
  ],
  args: { keys: several('KEY', 'one or more keys', true) },
  options: { w: writeLevel, ...writeOptions },
  effectCheck: ({ args }) => effectCheckOfKey(args.keys[0]!),
  mainOptions: ['at', 'as', 'w', 'region'],
  examples: [
    { run: 'replab del x', does: 'delete one key' },
    { run: 'replab del x y z', does: 'delete several keys in one write' },
  ],
  async run(context, { args, options }) {
    const keys = args.keys.map((key) => checkWord(key, 'key'));
    const { json, confirm, note, answered, hasOthers, isOverruled } = await writeKeys(
      context,
      { kind: 'del', keys },
      recordedOf(keys),
      options,
    );
    const deleted = isOverruled ? 0 : resultAs('count', answered).count;
    const left = isOverruled
      ? `; ${escapeControls(keys[0]!)} keeps a newer value`
      : hasOthers === true
        ? `; ${escapeControls(keys[0]!)} still has values that this user has not read`
        : '';
    return {
      kind: 'document',
      json: { schema: 'replab.del/1', keys, deleted, ...json, ...(hasOthers === null ? {} : { hasOthers }) },
      text: (style) => confirm(style, `; deleted ${deleted}${left}`),
      note: () => note || (deleted === 0 ? '' : warnOfHints(json)),
    };
  },
});

/** One write deletes either all of its keys or none, so the history records several keys as a transaction. */
function recordedOf(keys: readonly string[]): RecordedOp {
  const [key, ...more] = keys;
  if (more.length === 0) return { f: 'delete', key: key!, value: null };
  return { f: 'txn', key: null, value: keys.map((one) => ['w', one, null]) };
}
