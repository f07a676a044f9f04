/**
 * The built-in functions of PostgreSQL, MySQL and SQLite that write no rows. Any other function may write. Only the whole name
 * counts: `json_agg` is built in, but `json_import_order` and `json_api.delete_user` belong to a user.
 */
const splitList = (list: string): readonly string[] => list.split(/\s+/);

const plainNames =
  splitList(`abs age avg bool_and bool_or btrim cardinality ceil ceiling char_length clock_timestamp
    coalesce col_description concat concat_ws convert count current_database current_schema current_schemas
    current_setting current_timestamp currval date date_bin date_part date_trunc decode dense_rank encode every exp
    extract first_value floor format format_type gen_random_uuid generate_series generate_subscripts greatest
    hashtext hashtextextended if ifnull initcap lag last_insert_id last_value lastval lead least left length ln log
    lower lpad ltrim make_date make_interval make_timestamp max md5 min mod nextval now ntile nullif obj_description octet_length
    percentile_cont percentile_disc plainto_tsquery position pow power quote_ident quote_literal random rank repeat
    replace right round row_number row_to_json rpad rtrim set_config sha256 sign split_part sqrt starts_with
    statement_timestamp stddev string_agg string_to_array strpos substr substring sum timezone to_char to_date
    to_json to_jsonb to_number to_regclass to_regtype to_timestamp to_tsquery to_tsvector translate trim trunc
    ts_rank unnest upper version websearch_to_tsquery`);

const jsonNames = `agg agg_strict array array_append array_elements array_elements_text array_insert array_length arrayagg
  build_array build_object compact concat contains contains_path delete delete_path depth detailed each each_text equals
  exists exists_all exists_any extract extract_path extract_path_text group_array group_object insert keys length merge
  merge_patch merge_preserve object object_agg object_agg_strict object_keys objectagg overlaps patch path_exists
  path_exists_tz path_match path_match_tz path_query path_query_array path_query_array_tz path_query_first
  path_query_first_tz path_query_tz populate_record populate_recordset pretty query quote remove replace scalar
  schema_valid search serialize set set_lax storage_size strip_nulls table to_record to_recordset to_tsvector tree type
  typeof unquote valid value`;

/** The rest of each name, by its prefix. Functions for administrators are left out, because programs do not call them. */
const families: Readonly<Record<string, string>> = {
  json_: jsonNames,
  jsonb_: jsonNames,
  array_: `agg append cat dims fill length lower ndims position positions prepend remove replace reverse sample shuffle sort
    to_json to_string to_tsvector upper`,
  regexp_: 'count instr like match matches replace split_to_array split_to_table substr',
  txid_: `current current_if_assigned current_snapshot snapshot_xip snapshot_xmax snapshot_xmin status visible_in_snapshot`,
  pg_: `advisory_lock advisory_lock_shared advisory_unlock advisory_unlock_all advisory_unlock_shared advisory_xact_lock
    advisory_xact_lock_shared backend_pid blocking_pids cancel_backend client_encoding collation_is_visible column_size
    current_snapshot current_wal_flush_lsn current_wal_insert_lsn current_wal_lsn current_xact_id
    current_xact_id_if_assigned database_size encoding_to_char export_snapshot function_is_visible get_constraintdef
    get_expr get_function_arguments get_function_identity_arguments get_function_result get_functiondef get_indexdef
    get_keywords get_partkeydef get_ruledef get_serial_sequence get_triggerdef get_userbyid get_viewdef has_role
    index_column_has_property indexes_size input_is_valid is_in_recovery is_other_temp_schema last_wal_receive_lsn
    last_wal_replay_lsn last_xact_replay_timestamp listening_channels logical_emit_message my_temp_schema notify
    options_to_table partition_root partition_tree postmaster_start_time relation_size sequence_last_value size_pretty
    sleep sleep_for sleep_until snapshot_xip snapshot_xmax snapshot_xmin table_is_visible table_size terminate_backend
    total_relation_size trigger_depth try_advisory_lock try_advisory_lock_shared try_advisory_xact_lock
    try_advisory_xact_lock_shared type_is_visible typeof visible_in_snapshot wal_lsn_diff xact_commit_timestamp
    xact_status`,
};

const pureFunctions = new Set([
  ...plainNames,
  ...Object.entries(families).flatMap(([prefix, names]) => splitList(names).map((name) => prefix + name)),
]);

/** The few functions of `pg_catalog` that do write: they set a sequence, or change a large object. */
const writingBuiltIns = /^pg_catalog\.(?:setval|lowrite|lo_\w+)$/;

/** Takes a name in lower case, with its schema if the call has one. */
export function isPureFunction(name: string): boolean {
  return name.startsWith('pg_catalog.') ? !writingBuiltIns.test(name) : pureFunctions.has(name);
}

/** A user's function such as `jsonb_merge_deep` may write. But its result is likely a transformed value, and no running total. */
export function isNamedLikeBuiltIn(name: string): boolean {
  return !name.startsWith('pg_temp.') && Object.keys(families).some((prefix) => name.startsWith(prefix));
}
