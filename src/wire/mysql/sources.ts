/**
 * Finds the tables that a MySQL statement may read, through views and routines at any depth. If the view `report` selects from
 * `orders`, then `select * from report` has the table `orders`. Every word is looked up in the catalog, so it may find too many.
 */
import { mysqlGrammar } from '../../lib/sql/mysql.ts';
import { isWholeBody, type MysqlCatalog } from './catalog.ts';
import { dynamicMysql, listNameUses, type MysqlName } from './names.ts';
import { hasUnclearStrings, stripMysqlSql } from './statement.ts';

interface MysqlSources {
  readonly tables: (MysqlName & { readonly hasTransactions: boolean })[];
  /** The SQL of the statement, and then of its views and routines, without comments and with empty strings. */
  readonly codes: string[];
  /** False if some code is hidden, cut or built at run time. */
  isComplete: boolean;
  /** Not null if it reads data that change without a commit, such as a sequence: a clause that says so. */
  unfollowed: string | null;
}

/** `code` is the statement without comments and with empty strings. */
export function findMysqlSources(catalog: MysqlCatalog, code: string, database: string): MysqlSources {
  const sources: MysqlSources = { tables: [], codes: [], isComplete: true, unfollowed: null };
  const visited = new Set<object>();

  const visit = (text: string, defaultDatabase: string): void => {
    sources.codes.push(text);
    sources.isComplete &&= !dynamicMysql.test(text);
    for (const name of listNameUses(text, defaultDatabase)) {
      const table = catalog.findTable(name);
      if (table?.isView === false && !visited.has(table)) {
        visited.add(table);
        sources.tables.push(table);
      }
      sources.unfollowed ??= catalog.explainUnfollowed(name);
      sources.isComplete &&= !catalog.mayBeOfPackage(name);

      const body = catalog.findBody(name);
      if (body === undefined || visited.has(body)) continue;
      visited.add(body);
      sources.isComplete &&= isWholeBody(body);
      // If it is unclear where the strings end, they stay, so that no name is lost.
      body.code ??= hasUnclearStrings(body.sql)
        ? body.sql.replaceAll(/[\s"]+/g, ' ')
        : stripMysqlSql(body.sql, mysqlGrammar);
      visit(body.code, body.database);
    }
  };

  visit(code, database);
  return sources;
}
