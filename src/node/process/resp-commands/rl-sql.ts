import { maxHoldMs } from '../../../replication/requests/limits.ts';
import { isColumnValue } from '../../../replication/sql/values.ts';
import type { SqlText } from '../../../replication/sql/tables.ts';
import { error, type RespValue } from '../resp-value.ts';
import { parseCount, type Ask, type RespCommand } from './command.ts';
import { askWithPosition } from './rl-data.ts';

const sqlUsage = 'RL.SQL statements [PARAMS json-array] [HOLD ms]';
const queryUsage = 'RL.QUERY statements [PARAMS json-array]';

/**
 * Users' tables are all in the first shard. The JSON in a reply is a `SqlResult`, or for RL.TABLES the tables with their
 * definitions.
 */
export const rlSqlCommands: readonly RespCommand[] = [
  {
    name: 'RL.SQL',
    usage: sqlUsage,
    summary: 'Runs SQL statements as one transaction: [position, copies, results as JSON].',
    arity: [1, 5],
    kind: 'write',
    keys: 'none',
    run: askToWrite,
  },
  {
    name: 'RL.QUERY',
    usage: queryUsage,
    summary: 'RL.SQL for statements that only read. Every node answers it.',
    arity: [1, 3],
    kind: 'read',
    keys: 'none',
    run(words) {
      const text = readSqlWords(words);
      return text === null ? error(`ERR syntax: ${queryUsage}`) : askWithPosition({ kind: 'query', ...text });
    },
  },
  {
    name: 'RL.TABLES',
    usage: 'RL.TABLES',
    summary: 'The replicated tables with their columns and keys: [position, copies, JSON].',
    arity: [0, 0],
    kind: 'read',
    keys: 'none',
    run: () => askWithPosition({ kind: 'tables' }),
  },
];

function askToWrite(words: readonly string[]): RespValue | Ask {
  const holds = words.length > 2 && words.at(-2)!.toUpperCase() === 'HOLD';
  const holdMs = holds ? parseCount(words.at(-1)!, maxHoldMs) : 0;
  const text = readSqlWords(holds ? words.slice(0, -2) : words);
  if (text === null || holdMs === null) return error(`ERR syntax: ${sqlUsage}`);
  return askWithPosition({ kind: 'sql', ...text, ...(holdMs > 0 && { holdMs }) });
}

function readSqlWords([sql, word, json, ...rest]: readonly string[]): SqlText | null {
  if (word === undefined) return { sql: sql! };
  if (word.toUpperCase() !== 'PARAMS' || json === undefined || rest.length > 0) return null;
  try {
    const params: unknown = JSON.parse(json);
    return Array.isArray(params) && params.every(isColumnValue) ? { sql: sql!, params } : null;
  } catch {
    return null;
  }
}
