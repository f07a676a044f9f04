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
  /** Built-in functions that write no rows. */
  pureFunctions:
    words(`abs age avg bool_and bool_or btrim cardinality ceil ceiling char_length clock_timestamp
    coalesce col_description concat concat_ws convert count current_database current_schema current_schemas
    current_setting current_timestamp currval date date_bin date_part date_trunc decode dense_rank encode every exp
    extract first_value floor format format_type gen_random_uuid generate_series generate_subscripts greatest
    hashtext hashtextextended if ifnull initcap lag last_insert_id last_value lastval lead least left length ln log
    lower lpad ltrim make_date make_interval make_timestamp max md5 min mod nextval now ntile nullif obj_description octet_length
    percentile_cont percentile_disc plainto_tsquery position pow power quote_ident quote_literal random rank repeat
    replace right round row_number row_to_json rpad rtrim set_config sha256 sign split_part sqrt starts_with
    statement_timestamp stddev string_agg string_to_array strpos substr substring sum timezone to_char to_date
    to_json to_jsonb to_number to_regclass to_regtype to_timestamp to_tsquery to_tsvector translate trim trunc
    ts_rank unnest upper version websearch_to_tsquery`),
} as const;

/** The first also covers each call with the schema `pg_catalog`. */
const purePrefixes = ['pg_', 'txid_', 'json_', 'jsonb_', 'array_', 'regexp_'];

/** Takes a name in lower case, with its schema if the call has one. */
export function isPureFunction(name: string): boolean {
  if (name.startsWith('pg_temp.')) return false;
  return sqlWords.pureFunctions.has(name) || purePrefixes.some((prefix) => name.startsWith(prefix));
}
