import { sinkStores } from '../../../modes/single-leader/sink/stores.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { checkJsonDepth } from '../../../cluster/user-files/read.ts';
import { describeRepeatedField } from '../../../lib/repeated-fields.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { warnOfRepeatedField } from '../../../cluster/user-files/input.ts';
import { files, fixed } from '../../cli/completes.ts';
import { withCompletion, flag, oneOf, required, several, text, nodeOption } from '../../cli/params.ts';
import { shardOption } from '../shared/shards.ts';
import { editDocument, showDocuments } from './sink/by-hand.ts';
import { copyChanges } from './sink/copy-changes.ts';
import { withoutPassword } from '../../../lib/url-password.ts';
import { hasOneLog } from '../../cli/abilities.ts';

/** A long log takes long. Each single answer of the store still has the time of `--timeout`. */
const longestRunMs = 3_600_000;

export const sinkCommand = defineCommand({
  name: 'sink',
  needs: hasOneLog,
  summary: 'stream changes (CDC) to JSON files, Redis or PostgreSQL',
  notes: [
    'Each row becomes a JSON document. Its collection is the table, and its id is the primary key. Keys are rows of the table kv. A row without a primary key gets its rowid as its id, such as @7, or under `--publish` a hash of its values. The cluster needs `--log trigger` or `--log logical`.',
    ...sinkStores.map(({ form, summary }) => `${form} is ${summary}.`),
    'The store keeps its position together with the documents, so the next run resumes there, even after a crash. If the log no longer reaches back that far, the store gets a snapshot: all changed and deleted rows, through the same rule. A snapshot of more than 1000 rows or 8 MiB arrives in parts, so readers see a mix until it ends.',
    'A conflict occurs when a row changes after another application has edited its document. Without a rule, the row wins. A rule is an ES module that exports one or both of these functions; null means no document:\n  map({ table, id, row })\n    returns { collection, id, document }, or a part of it;\n    after a transaction, no two rows may have the same collection and id\n  resolve({ collection, id, stored, previous, incoming })\n    returns the document to keep',
    'Every run on a store must use the same rule file name as the first run, or no rule if that had none. The store does not get the data that `map` omits. So with `map`, ALTER TABLE changes no document: a row gets its new form when it next changes. This also holds for a table that is renamed to a name that `map` copies. Only under `--publish` does the log send a changed table again.',
    'The store also holds this metadata, which `show` prints only if you name the collection:\n  replab_sink\n    the position, the name of the rule, and CREATE TABLE of all tables\n  replab_rows_TABLE\n    the id and the document of each row that produced a document\n  replab_owners_COLLECTION\n    the id of the row of each document that `map` has moved',
    'The fencing token of a change is the newest epoch in the log that it is read from. With `--fencing check`, the store rejects a token lower than one it has seen. The command then stops at that change and exits with 8.',
    '`show` and `edit` use the store as another application would. A VALUE is parsed as JSON if possible, otherwise as text.',
  ],
  args: {
    target: withCompletion(files, required('TARGET', 'the target store')),
    action: withCompletion(
      fixed('show', 'edit'),
      several('ACTION', '`show [COLLECTION[/ID]]`, or `edit COLLECTION/ID FIELD=VALUE …`', false),
    ),
  },
  options: {
    rule: withCompletion(files, text('FILE', 'an ES module that maps rows and resolves conflicts')),
    from: nodeOption('the node whose log to read; the default is the leader'),
    fencing: oneOf(
      'check|ignore',
      'whether the store checks the fencing token',
      ['check', 'ignore'],
      'check',
    ),
    follow: flag('keep applying new changes as they arrive'),
    shard: shardOption('the shard whose log to read (default 0, which has the tables)'),
  },
  examples: [
    { run: 'replab sink json:copy', does: 'apply all new changes to a store of JSON files' },
    { run: 'replab sink json:copy edit kv/x note=checked', does: 'change a document as another application' },
    { run: 'replab sink json:copy show kv', does: 'print the documents of a collection' },
    {
      run: 'replab sink json:copy --from n1 --fencing ignore',
      does: 'accept changes from n1, whatever their epoch',
    },
  ],
  endless: ({ options }) => options.follow,
  waitMs: () => longestRunMs,
  effectCheck: ({ args }) => ['sink', quoteWord(withoutPassword(args.target)), 'show'],
  run(context, { args, options }) {
    const { target } = args;
    const [action, name, ...fields] = args.action;
    if (action === undefined) return copyChanges(context, target, options);
    if (action !== 'show' && action !== 'edit')
      throw usageError('sink', `${action} is not an action: expected show or edit.`);
    const { rule, from, shard, follow, fencing } = options;
    if (rule !== null || from !== null || shard !== null || follow || fencing !== 'check')
      throw usageError(
        'sink',
        `\`${action}\` applies no changes, so it takes none of the options of \`sink\`.`,
      );
    const [, collection = null, id = null] = /^([^/]+)(?:\/(.+))?$/s.exec(name ?? '') ?? [];
    if (action === 'show') {
      if (fields.length === 0 && (name === undefined || collection !== null))
        return showDocuments(context, target, collection, id);
      throw usageError('sink', '`show` takes one collection or document, such as users or users/1.');
    }
    if (
      collection === null ||
      id === null ||
      fields.length === 0 ||
      !fields.every((field) => /^[^=]+=/.test(field))
    )
      throw usageError('sink', '`edit` needs a document and its new fields, such as users/1 note=checked.');
    const edited = Object.fromEntries(fields.map((word) => parseField(context, word)));
    if (Object.keys(edited).length < fields.length) context.announce(describeRepeatedField('The edit'));
    return editDocument(context, target, { collection, id }, edited);
  },
});

function parseField(context: Context, word: string): readonly [string, unknown] {
  const [field, value] = [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)];
  checkJsonDepth(value, `The field ${field}`);
  try {
    const parsed: unknown = JSON.parse(value);
    warnOfRepeatedField(context, `The value of ${field}`, value, parsed);
    return [field, parsed];
  } catch {
    return [field, value];
  }
}
