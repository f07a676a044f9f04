import { valueIn } from '../../../cluster/client/node-connection.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { editVerbs, formatEdit, parseEdit, type ValueEdit } from '../../../replication/requests/edit.ts';
import { defineCommand } from '../../cli/command.ts';
import { effectCheckOfKey, writeKeys, writeOptions } from '../shared/key-value.ts';
import { mayBeEmpty, several, requiredChoice } from '../../cli/params.ts';
import { checkWord, keyArg } from '../shared/values.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { runs } from '../../cli/abilities.ts';

const verbs = Object.keys(editVerbs) as readonly ValueEdit['verb'][];

export const editCommand = defineCommand({
  name: 'edit',
  needs: runs('edit'),
  summary: 'edit a CRDT set, map or text, so that concurrent edits merge',
  notes: [
    `For multi-leader clusters. The first edit gives the key its type:\n${Object.entries(editVerbs)
      .map(([verb, { type, words }]) => `  ${`${verb} ${words}`.padEnd(26)}${type}`)
      .join('\n')}`,
    '`get` shows sets and maps as JSON. In a set, an addition wins over a concurrent removal. In a map, the last `set` of each field wins, even over a concurrent `unset`. A text keeps the insertions of all leaders; positions count characters from 0.',
    'There are two more CRDTs: `incr` makes a counter, and `put` a register. `put` and `del` replace all edits that their leader has seen, but not concurrent ones. However, a concurrent edit of a text keeps the whole text. `check` lists edited keys as not checked.',
  ],
  args: {
    key: keyArg,
    verb: requiredChoice('VERB', verbs.join(', '), verbs),
    words: mayBeEmpty(several('WORD', 'the element, field or position, followed by its value', true)),
  },
  options: writeOptions,
  effectCheck: ({ args }) => effectCheckOfKey(args.key),
  mainOptions: ['at', 'region', 'as', 'as-app'],
  examples: [
    { run: 'replab edit cart add milk --at n2', does: 'add an element to a set (multi-leader)' },
    { run: 'replab edit profile set city Oslo', does: 'set a field of a map (multi-leader)' },
    { run: 'replab edit note insert end "Hello"', does: 'append to a text (multi-leader)' },
  ],
  async run(context, { args: { key, verb, words }, options }) {
    const edit = parseEdit([verb, ...words.map((word) => checkWord(word, 'value'))]);
    if (edit === null)
      throw usageError(
        'edit',
        `The form is: edit KEY ${verb} ${editVerbs[verb].words}. Put words with spaces in quotes.`,
      );
    const { json, receipt, note, answered } = await writeKeys(
      context,
      { kind: 'edit', key, edit },
      { f: 'edit', key, value: formatEdit(edit) },
      options,
    );
    const value = valueIn(answered);
    return {
      kind: 'document',
      json: { schema: 'replab.edit/1', key, type: editVerbs[verb].type, value, ...json },
      text: (style) => `${escapeControls(value ?? '(empty)')}  ${style.dim(`at ${receipt}`)}`,
      note: () => note,
    };
  },
});
