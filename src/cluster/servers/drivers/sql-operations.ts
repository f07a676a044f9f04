import type { Op } from '../../../replication/requests/request.ts';

/** The operations of an engine with SQL. Its driver keeps keys in a table. */
export const sqlEngineOperations: readonly Op['kind'][] = [
  'get',
  'mget',
  'exists',
  'size',
  'scan',
  'put',
  'del',
  'incr',
  'cas',
  'sql',
  'query',
  'tables',
];
