import { DumpError, type DumpReader, type DumpStatement } from '../../../cluster/client/dumps/contract.ts';
import {
  listCodeMarks,
  matchFrom,
  refuseClientCommand,
  refuseOpenTransaction,
  skipComments,
  unwrapTransaction,
} from '../../../cluster/client/dumps/scan.ts';
import { loadSqliteDump, type SqliteDumpStatement } from './load.ts';

const comment = /--|\/\*/y;
const marks = /(--|\/\*|['"`[])|;/g;
const trigger = /create\s+(?:temp\w*\s+)?trigger\b/iy;
const beginning = /^begin\b/i;
const ending = /^(?:commit|end)\b/i;
/** A node has its own settings, statistics and tables. */
const concernsNode =
  /^(?:pragma\b(?![^]*\b(?:table_|index_|quick_check))|analyze\b|vacuum\s*$|(?:insert\s+into|delete\s+from|create\s+table(?:\s+if\s+not\s+exists)?)\s+["']?sqlite_(?:stat\d|sequence)\b)/i;
/** A dump of the file of a node has these. */
const ownTable = /^CREATE TABLE kv \(key text primary key not null, value text not null\)/;
const ownObject = /^(?:insert into|create (?:unique )?\w+(?: if not exists)?) "?replab_/i;

export const sqliteDumpReader: DumpReader = {
  read(text) {
    const all = splitSqliteDump(text);
    const isOfNode = all.some((one) => ownTable.test(one.text));
    const bounds = all.filter((one) => beginning.test(one.text) || ending.test(one.text));
    const statements = all.map((one) => ({ ...one, kind: classify(one, isOfNode) }));
    if (beginning.test(bounds.at(-1)?.text ?? '')) throw refuseOpenTransaction(all.at(-1)!.at);
    const inner = unwrapTransaction(statements, (first) => beginning.test(first));
    return {
      statements,
      inner,
      fitsRequest: all.length === 1 || inner.every(({ kind }) => kind === 'sql') ? 'yes' : 'never',
      load: (target) => loadSqliteDump(statements, target),
    };
  },
};

function classify({ at, text }: DumpStatement, isOfNode: boolean): SqliteDumpStatement['kind'] {
  if (/^insert\s+into\s+"?sqlite_(?:schema|master)\b/i.test(text))
    throw new DumpError(at, 'this creates a virtual table, and the built-in nodes cannot replicate those');
  if (/^insert\s+into\s+"?sqlite_sequence\b/i.test(text)) return 'counter';
  if (/^rollback\b/i.test(text))
    throw new DumpError(at, 'the built-in nodes cannot roll a part of a file back');
  if (isOfNode && text.startsWith('INSERT INTO kv VALUES')) return 'key';
  if (isOfNode && (ownTable.test(text) || ownObject.test(text))) return 'left-out';
  return beginning.test(text) || ending.test(text) || concernsNode.test(text) ? 'left-out' : 'sql';
}

function splitSqliteDump(text: string): readonly DumpStatement[] {
  const statements: DumpStatement[] = [];
  for (let at = 0; (at = skipComments(text, at, comment, {})) < text.length;) {
    const command = matchFrom(/[.\\][a-z!]+/iy, text, at)?.[0];
    if (command !== undefined)
      throw refuseClientCommand(at, command, command.startsWith('.') ? 'the sqlite3 shell' : 'psql');
    const end = findStatementEnd(text, at);
    if (end > at) statements.push({ at, text: text.slice(at, end) });
    at = end + 1;
  }
  return statements;
}

/** The body of a trigger has semicolons of its own, and ends with `; END`. */
function findStatementEnd(text: string, at: number): number {
  let isInBody = matchFrom(trigger, text, at) !== null;
  for (const { index } of listCodeMarks(text, at, marks, {})) {
    if (!isInBody) return index;
    isInBody = matchFrom(/end\b/iy, text, skipComments(text, index + 1, comment, {})) === null;
  }
  return text.length;
}
