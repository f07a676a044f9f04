import { mysqlGrammar } from '../../lib/sql/mysql.ts';
import { isWholeBody, type MysqlCatalog } from './catalog.ts';
import { dynamicMysql, listNameUses, type MysqlName } from './names.ts';
import { hasUnclearStrings, stripMysqlSql } from './statement.ts';

/** What a read may use, at any depth. This goes by names, so it may have too much. */
interface MysqlSources {
  readonly tables: (MysqlName & { readonly hasTransactions: boolean })[];
  /** The statement, and then its views and routines, as `stripMysqlSql` gives them. */
  readonly codes: string[];
  /** False if some code is hidden, cut or built at run time. */
  isComplete: boolean;
  /** See `ReplicaRead.unfollowed`. */
  unfollowed: string | null;
}

/** `code` is as `stripMysqlSql` gives it. */
export function findMysqlSources(catalog: MysqlCatalog, code: string, database: string): MysqlSources {
  const sources: MysqlSources = { tables: [], codes: [], isComplete: true, unfollowed: null };
  const seen = new Set<unknown>([undefined]);
  const isNew = <T>(one: T | undefined): one is T => !seen.has(one) && seen.add(one).has(one);
  const visit = (text: string, home: string): void => {
    sources.codes.push(text);
    sources.isComplete &&= !dynamicMysql.test(text);
    for (const name of listNameUses(text, home)) {
      const [table, body] = [catalog.findTable(name), catalog.findBody(name)];
      if (table?.isView === false && isNew(table)) sources.tables.push(table);
      sources.unfollowed ??= catalog.explainUnfollowed(name);
      sources.isComplete &&= !catalog.mayBeOfPackage(name);
      if (!isNew(body)) continue;
      sources.isComplete &&= isWholeBody(body);
      body.code ??= hasUnclearStrings(body.sql)
        ? body.sql.replaceAll(/[\s"]+/g, ' ')
        : stripMysqlSql(body.sql, mysqlGrammar);
      visit(body.code, body.database);
    }
  };
  visit(code, database);
  return sources;
}
