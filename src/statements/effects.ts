import type { StatementEffect, TracedStatement } from '../model/commit.ts';

export const harmlessSqlCall =
  /^(?:pg_\w+|set_config|current_setting|nextval|now|count|sum|min|max|avg|coalesce|cast|lower|any|exists|in|as|on|and|or|not|select|from|join|where|values|using|over)$/i;

/** The first row that fits counts. */
const sqlKinds: readonly (readonly [RegExp, StatementEffect])[] = [
  [/^(?:truncate|drop (?:table|schema|database|owned))\b/, 'erase'],
  [/^create (?:\w+ )?temp(?:orary)? /, 'other'],
  [/^(?:create|alter|drop|rename|grant|revoke|comment|refresh)\b/, 'schema'],
  [/^(?:call|do|execute)\b/, 'call'],
  [/\bdelete from\b.*\b(?:skip locked|insert into|limit\b.*\breturning)\b/, 'take'],
  [/\bdelete from\b|\bthen delete\b|^delete\b/, 'erase'],
  // A column gets a value that grows from its old one: `n = n + 1`, and then `n = 1 + n` or `n = array_append(n, 1)`.
  [
    /\b(?:set|key update)\b.*?\b(\w+) ?= ?(?:\w*\()*(?:\w+\.)*\1(?:, ?\S+\))? ?(?:[-+/]|\* [*$?]|\|\|)/,
    'add',
  ],
  [/\b(?:set|key update)\b.*?\b(\w+) ?= ?(?:\S+ ?\+ ?|array_append\(|concat\()(?:\w+\.)*\1\b/, 'add'],
  [
    /\bon (?:conflict|duplicate key)\b|\binsert into\b.*\bnot exists\b|^(?:merge|replace|insert (?:or|ignore))\b/,
    'set',
  ],
  [/\binsert into\b|^(?:insert|load (?:data|xml))\b|^copy [^(].* from /, 'add'],
  [/(?<!for |key )\bupdate .*\bset\b/, 'set'],
];

export function traceSql(pattern: string): TracedStatement {
  const text = pattern
    .toLowerCase()
    .replaceAll(/["`]/g, '')
    .replace(/^(?:prepare .*? as|set statement .*? for) /, '');
  return { pattern, kind: sqlKinds.find(([form]) => form.test(text))?.[1] ?? classifyQuery(text) };
}

function classifyQuery(text: string): StatementEffect {
  if (!/^(?:select|with|table|values|copy|\()/.test(text)) return 'other';
  const [, called] = /^select (?:\* from )?(?:\w+\.)?(\w+) ?\(/.exec(text) ?? [];
  return called === undefined || harmlessSqlCall.test(called) ? 'read' : 'call';
}

export function mayChangeData({ kind }: TracedStatement): boolean {
  return kind !== 'read' && kind !== 'other';
}

/** An UPDATE computes a column from its old value, or picks the next row that fits. A repeat may then act again. */
export function usesOldValue({ pattern, keys }: TracedStatement): boolean {
  const text = pattern
    .toLowerCase()
    .replaceAll(/["`]/g, '')
    .replaceAll(/\b(?:excluded|new)\.\w+|\bvalues ?\(\w+\)/g, '*');
  const [, rest] = /(?:\bupdate\b.*?\bset|\bkey update)\b(.*)/.exec(text) ?? [];
  // A worker of a queue has to claim its job again after a lost reply.
  if (keys !== undefined || rest === undefined || text.includes('skip locked')) return false;
  const assignments = rest.replace(/\breturning\b.*/, '').replace(/(.*)\bwhere\b.*/, '$1');
  return /\blimit\b/.test(rest) || /(?:^|,) ?(\w+) ?=.*\b\1\b/.test(assignments);
}

/** After such a statement, the rows of a table may be gone, or locked until they are. */
export function mayHideRows({ kind, keys, pattern }: TracedStatement): boolean {
  return (
    kind === 'erase' || (kind === 'call' && keys === undefined) || /^(?:alter table|lock) /i.test(pattern)
  );
}
