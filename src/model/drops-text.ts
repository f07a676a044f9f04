import { shortenToCells } from '../lib/cells.ts';
import { escapeControls } from '../lib/controls.ts';
import { count } from '../lib/text.ts';
import type { DroppedRow, FailoverDrop } from './dropped-rows.ts';
import type { Style } from '../lib/style.ts';
import { fold } from '../lib/fold.ts';

const remarks = {
  yes: '',
  perhaps: ', perhaps never acknowledged',
  no: ' that still waited for --sync, so no promise broke',
} as const;

/** Empty if it is known that nothing was dropped. `max`: the number of rows to show of each kind. */
export function describeDrops(
  drops: readonly FailoverDrop[],
  max: number,
  width: number,
  style: Style,
): readonly string[] {
  const lists = (['yes', 'perhaps', 'no'] as const).flatMap((acknowledged) => {
    const own = drops.filter((one) => one.acknowledged === acknowledged && one.count > 0);
    if (own.length === 0) return [];
    const total = own.reduce((sum, one) => sum + one.count, 0);
    const atLeast = own.some(({ unknown }) => unknown !== null) ? 'at least ' : '';
    const head = `${atLeast}${count(total, acknowledged === 'no' ? 'change' : 'committed change')}${remarks[acknowledged]}${nameFailovers(own)}`;
    const rows = own.flatMap((one) => one.rows);
    const shown = pickRows(rows, max);
    return [
      ...fold(head, width).map((line) => style[acknowledged === 'yes' ? 'bad' : 'caution'](line)),
      ...shown.map((row) => `  ${shortenToCells(describeRow(row), width - 3)}`),
      ...(total > shown.length ? [style.dim(`  and ${total - shown.length} more`)] : []),
    ];
  });
  const doubts = new Set(drops.flatMap(({ unknown }) => unknown ?? []));
  const lead = lists.length === 0 ? 'not known' : 'not known if more';
  return [...lists, ...[...doubts].map((why) => style.caution(`${lead}: ${escapeControls(why)}`))];
}

function nameFailovers(drops: readonly FailoverDrop[]): string {
  const { from, to } = drops[0]!;
  if (from === null) return '';
  return drops.length === 1 ? ` (failover from ${from} to ${to})` : ` (${drops.length} failovers)`;
}

/** Each table and action gets its turn, so that a thousand inserts do not hide one delete. */
function pickRows(rows: readonly DroppedRow[], max: number): readonly DroppedRow[] {
  const ranked = [...Map.groupBy(rows, ({ action, table }) => `${action} ${table}`).values()]
    .flatMap((group) => [...group.entries()])
    .toSorted(([a], [b]) => a - b);
  const picked = new Set(ranked.slice(0, max).map(([, row]) => row));
  return rows.filter((row) => picked.has(row));
}

function describeRow({ action, table, values, arguments: logged, unread = [] }: DroppedRow): string {
  if (action === 'schema') return 'a change of the schema';
  const show = (text: string | null): string =>
    text !== null && /^(?!null$)[\w.:@-]+$/.test(text) ? text : JSON.stringify(text);
  const { database, ...others } = values;
  const words =
    table === null
      ? [...(logged ?? Object.values(others)).map(show), ...(database ? [`(database ${database})`] : [])]
      : [
          table,
          ...Object.entries(values).map(([name, text]) => `${name}=${show(text)}`),
          ...unread.map((name) => `${name}=?`),
        ];
  return escapeControls([action, ...words].join(' '));
}
