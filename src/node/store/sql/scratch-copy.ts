import { rmSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { kvSchema } from '../kv-rows.ts';
import { iterateValues } from './column-values.ts';
import { changeTableSchema } from './table-capture.ts';
import { readTableItems, writeTableItems } from './table-items.ts';
import { UserConnection, type SqlSetting } from './user-connection.ts';

/** While `use` runs, `file` has the keys and all tables of the users, as the open transaction of `source` sees them. */
export function withScratchCopy<T>(
  source: DatabaseSync,
  file: string,
  setting: SqlSetting,
  use: (file: string) => T,
): T {
  const remove = (): void => {
    for (const suffix of ['', '-journal']) rmSync(file + suffix, { force: true });
  };
  remove();
  try {
    writeCopy(source, file, setting);
    return use(file);
  } finally {
    remove();
  }
}

function writeCopy(source: DatabaseSync, file: string, setting: SqlSetting): void {
  using sql = new DatabaseSync(file, { enableForeignKeyConstraints: false });
  sql.exec(`pragma synchronous = off; begin; ${kvSchema}; ${changeTableSchema}`);
  const insert = sql.prepare('insert into kv (rowid, key, value) values (?, ?, ?)');
  for (const row of iterateValues(source.prepare('select rowid, key, value from kv'))) insert.run(...row);
  const whole = { ...setting, format: { ...setting.format, publication: null } };
  writeTableItems(new UserConnection(sql, whole), readTableItems(source, null));
  sql.exec('commit');
}
