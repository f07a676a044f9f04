import { unreachable } from '../../../lib/assert.ts';
import { count } from '../../../lib/text.ts';
import {
  writersOf,
  type ColumnValue,
  type Entry,
  type EntryBody,
  type Row,
  type RowChange,
} from '../../../replication/log/entry.ts';
import { formatEpoch, formatPosition } from '../../../replication/log/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { KeyWriteOp } from '../../../replication/requests/request.ts';
import { describeConfig } from '../../../replication/single-leader/observer/wording.ts';
import { quoted } from '../../text/quoted.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { readKeyWrites, type KeyWrite } from '../../../modes/single-leader/client/key-writes.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatLiteral } from '../../text/sql-text.ts';

/** An entry has one line, so longer lists and texts are shortened. `--json` shows everything. */
const shown = { rows: 3, keys: 8, columns: 8, pages: 12, sqlChars: 200, stepChars: 400, blobBytes: 8 };

/** `1@n1/3  x = "2"  (was "1")`: an entry of the log for people. `bytes` adds a column with its size. */
export function entryLine(entry: Entry, style: Style, bytes: number | null = null): string {
  const writers = isBrief(style) ? nameUsers(entry) : writersOf(entry);
  const by = writers === null ? '' : style.dim(`  by ${escapeControls(writers)}`);
  const size = bytes === null ? '' : style.dim(`${String(bytes).padStart(7)} B  `);
  return `${style.bold(formatPosition(entry.at).padEnd(12))}  ${size}${describeBody(entry)}${by}`;
}

/** The id of a session is the name of its user and a random part. */
function nameUsers({ writes }: Entry): string | null {
  return writes?.map(({ client }) => client.replace(/\.[\da-f]{8}$/, '')).join(', ') ?? null;
}

/** The content of an entry in one line, without characters that control a terminal. */
export function describeBody(entry: Entry): string {
  return escapeControls(bodyText(entry));
}

function bodyText({ at, body }: Entry): string {
  switch (body.kind) {
    case 'epochStart':
      return `epoch ${formatEpoch(at.epoch)} begins`;
    case 'config':
      return `settings ${describeConfig(body.config as ModeOptions)}`;
    case 'rows':
      return changesText(body);
    case 'changes':
      // Keys need no change table.
      if (readKeyWrites(body).length > 0) return `trigger: ${changesText(body)}`;
      return `change table: ${body.changes.length === 0 ? 'no published rows' : changesText(body)}`;
    case 'schema':
      return `schema: ${shorten(body.steps, countShownSteps(body.steps), stepText, '; ', 'step') || 'no published tables'}`;
    case 'statement':
      return `statement: ${statementText(body)}`;
    case 'operation':
      return `operation: ${operationText(body.op)}`;
    case 'pages': {
      const numbers = shorten(body.pages, shown.pages, ([page]) => String(page), ', ', 'page');
      return `${count(body.pages.length, 'page')} of ${body.pageSize} bytes: ${numbers}  (the file has ${body.pageCount})`;
    }
    default:
      return unreachable(body);
  }
}

function shorten<T>(
  items: readonly T[],
  max: number,
  show: (item: T) => string,
  separator: string,
  noun: string,
): string {
  const rest = items.length > max ? [`… ${count(items.length - max, `more ${noun}`)}`] : [];
  return [...items.slice(0, max).map(show), ...rest].join(separator);
}

function changesText(body: EntryBody & { readonly changes: readonly RowChange[] }): string {
  const keys = readKeyWrites(body);
  if (keys.length > 0) return shorten(keys, shown.keys, keyText, ', ', 'key');
  return shorten(body.changes, shown.rows, rowChangeText, '; ', 'row') || 'no rows';
}

function keyText({ key, value, was }: KeyWrite): string {
  const before = was === null ? '' : `  (was ${quoted(was)})`;
  return value === null ? `del ${key}${before}` : `${key} = ${quoted(value)}${before}`;
}

/** Short steps leave room for more of them. */
function countShownSteps(steps: readonly (string | RowChange)[]): number {
  let chars = 0;
  const fitting = steps.findIndex((step) => (chars += stepText(step).length) > shown.stepChars);
  return fitting < 0 ? steps.length : Math.max(fitting, shown.rows);
}

function stepText(step: string | RowChange): string {
  return typeof step === 'string' ? sqlText(step) : rowChangeText(step);
}

function rowChangeText({ table, old, new: now }: RowChange): string {
  if (old === null) return `insert ${table} ${rowText(now!)}`;
  if (now === null) return `delete ${table} ${rowText(old)}`;
  const columns = Object.keys(now);
  if (Object.keys(old).length < columns.length)
    return `update ${table} ${rowText(now)} where ${rowText(old)}`;
  const changed = columns.filter((name) => JSON.stringify(old[name]) !== JSON.stringify(now[name]));
  // The changed columns of a wide row must not be among those that are left out.
  const order =
    columns.length > shown.columns ? [...new Set([columns[0]!, ...changed, ...columns])] : columns;
  return `update ${table} ${rowText(now, order)} ${changed.length === 0 ? 'unchanged' : `was ${rowText(old, changed)}`}`;
}

function rowText(row: Row, columns: readonly string[] = Object.keys(row)): string {
  const show = (name: string): string => `${name}=${valueText(row[name] ?? null)}`;
  return `(${shorten(columns, shown.columns, show, ', ', 'column')})`;
}

function valueText(value: ColumnValue): string {
  if (typeof value === 'string') return quoted(value);
  if (value === null || typeof value === 'number' || !('blob' in value)) return formatLiteral(value);
  const bytes = Buffer.from(value.blob, 'base64');
  const hex = `x'${bytes.toString('hex', 0, shown.blobBytes)}'`;
  return bytes.length > shown.blobBytes ? `${hex}… (${bytes.length} bytes)` : hex;
}

function sqlText(sql: string): string {
  const line = sql
    .split('\n')
    .map((part) => part.trim())
    .join(' ')
    .trim();
  return line.length > shown.sqlChars ? `${line.slice(0, shown.sqlChars)}… (${sql.length} characters)` : line;
}

function statementText({ sql, params = [], values }: EntryBody & { readonly kind: 'statement' }): string {
  const given =
    params.length === 0 ? '' : `  params (${shorten(params, shown.columns, valueText, ', ', 'value')})`;
  if (values === undefined) return `${sqlText(sql)}${given}`;
  const lastId = ([table, id]: readonly [string, ColumnValue]): string =>
    `last id of ${table}=${valueText(id)}`;
  const replaced = [
    `now=${new Date(values.wall).toISOString()}`,
    `seed=${values.seed}`,
    ...(values.sequences.length === 0 ? [] : [shorten(values.sequences, shown.rows, lastId, ', ', 'table')]),
  ];
  return `${sqlText(sql)}${given}  with (${replaced.join(', ')})`;
}

function operationText(op: KeyWriteOp): string {
  switch (op.kind) {
    case 'put':
      return `put ${op.key} ${quoted(op.value)}`;
    case 'del':
      return `del ${shorten(op.keys, shown.keys, (key) => key, ' ', 'key')}`;
    case 'incr':
      return `incr ${op.key} by ${op.by}`;
    case 'cas': {
      const [from, to] = [op.expected, op.value].map((value) => (value === null ? 'absent' : quoted(value)));
      return `cas ${op.key} from ${from} to ${to}`;
    }
    case 'edit':
      return `edit ${op.key}`;
    default:
      return unreachable(op);
  }
}
