/** The vocabulary of PostgreSQL, MySQL and SQLite that the description of a statement needs. */
const words = (list: string): ReadonlySet<string> => new Set(list.split(/\s+/));

export const sqlWords = {
  queries: words('select with table values'),
  writes: words('insert update delete merge replace truncate'),
  schemaChanges: words('create alter drop rename grant revoke comment refresh'),
  /** The verbs of statements that change no rows. */
  utilities:
    words(`begin start commit end rollback abort savepoint release xa set reset show use discard prepare
    deallocate explain describe desc declare fetch move close listen unlisten notify lock unlock vacuum analyze
    reindex cluster checkpoint flush check optimize repair kill get pragma`),
  /** Dropping one of these removes rows. */
  containers: words('table tables schema database owned'),
  beforeTable:
    words(`into only table tables lateral if not exists or ignore replace low_priority high_priority
    delayed quick`),
  lastClauses: words('group order having window limit fetch for union except intersect returning'),
  beforeParentheses:
    words(`all and any array as between by case cast conflict cube distinct else exists filter
    from group ilike in index interval is key like materialized not offset on operator or over partition rollup
    row sets some then using value values varying when where with zone against first next insert stdin stdout`),
  longOperators: words(':: || ->'),
  operators: words('+ - * / % ^ || div xor'),
  separators: words(', = when then else and or where from'),
  appendingFunctions: words(`array_append array_prepend array_cat concat concat_ws date_add date_sub adddate
    timestampadd jsonb_insert json_array_append json_array_insert json_merge_preserve`),
} as const;
