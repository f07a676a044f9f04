import { count } from '../../../../lib/text.ts';
import type { LostChange, LostReport } from '../../../../model/lost-report.ts';
import { quoted } from '../../../text/quoted.ts';
import type { Style } from '../../../../lib/style.ts';
import { table, type TableCell } from '../../../text/table.ts';
import { describeDrops } from '../../../../model/drops-text.ts';
import type { FailoverDrop } from '../../../../model/dropped-rows.ts';

/** The verdict comes last, because the list can be longer than a screen. */
export function formatLost(
  report: LostReport,
  limit: number | null,
  style: Style,
  dropped: readonly FailoverDrop[] = [],
  otherLosses: readonly string[] = [],
): string {
  const { writes, unlisted, unknown } = report;
  // Without other clients, the table has the same writes.
  const drops = unknown.length === 0 ? [] : describeDrops(dropped, limit ?? 100, 120, style);
  const hasRows = drops.length > 0 && dropped.some((one) => one.count > 0);
  const shown = limit === null ? writes : writes.slice(-limit);
  return [
    ...(shown.length === 0 ? [] : [tabulateLost(shown, style), '']),
    ...(shown.length < writes.length ? [`--limit hides ${count(writes.length - shown.length, 'row')}`] : []),
    ...unlisted.map(
      (run) =>
        `${count(run.count, 'write')} from ${prefixShard(run.shard, run.first)} on: no disk has the keys and values any more`,
    ),
    ...drops.map((line, i) => (i === 0 ? `dropped: ${line}` : line)),
    ...otherLosses.map((text) => style.bad(text)),
    `${otherLosses.length > 0 ? 'apart from that, ' : ''}${hasRows ? "of replab's own clients, " : ''}${formatVerdict(report, style)}`,
    ...unknown.map((why) =>
      style.caution(`${hasRows ? 'that count' : 'the list'} may be incomplete: ${why}`),
    ),
  ].join('\n');
}

export function tabulateLost(writes: readonly LostChange[], style: Style): string {
  const keys = writes.filter(({ key, entry }) => key !== null || entry === null);
  const others = writes.filter(({ key, entry }) => key === null && entry !== null);
  const [position, rest] = ['POSITION', ['CLIENT', 'TIME (UTC)', 'STATE']] as const;
  // The text of an entry is long, so it comes last, in a table of its own.
  const otherRows = others.map((write) => [...rowOf(write).toSpliced(1, 2), write.entry!.text]);
  return [
    ...(keys.length === 0 ? [] : [table([position, 'KEY', 'VALUE', ...rest], keys.map(rowOf), style)]),
    ...(others.length === 0 ? [] : [table([position, ...rest, 'ENTRY'], otherRows, style)]),
  ].join('\n\n');
}

function formatVerdict({ count: known, perhaps, complete, onlyRecorded }: LostReport, style: Style): string {
  const more =
    perhaps === 0
      ? ''
      : onlyRecorded
        ? `; ${count(perhaps, known === 0 ? 'write' : 'other write')} may be lost`
        : `; ${count(perhaps, known === 0 ? 'lost write' : 'other lost write')} may have been acknowledged`;
  if (known > 0)
    return style.bad(
      `${complete ? '' : 'at least '}${count(known, 'acknowledged write')} ${known === 1 ? 'is' : 'are'} lost${more}`,
    );
  return complete
    ? style.good(`no acknowledged write ${onlyRecorded ? 'in the histories ' : ''}is lost`)
    : style.caution(`no acknowledged write is known to be lost${more}`);
}

const prepositions = {
  stranded: 'on',
  discarded: 'by',
  kept: 'by',
  gone: 'from all disks',
  missing: 'at',
  undecided: 'at',
};

function rowOf({
  shard,
  at,
  key,
  value,
  operation,
  client,
  time,
  state,
  since,
  nodes,
  acknowledged,
}: LostChange): readonly TableCell[] {
  const written = value === null ? '(deleted)' : quoted(value);
  const outcome = since === null || since === 'untouched' ? '' : `, ${since} since`;
  const where = `${state} ${prepositions[state]} ${nodes.join()}${outcome}`.trim();
  return [
    prefixShard(shard, at),
    showName(key),
    operation === null || operation === 'write' || value === null ? written : `${operation} ${written}`,
    showName(client),
    time?.slice(-13, -1) ?? '?',
    acknowledged === true ? where : { text: `${where}, perhaps acknowledged`, paint: 'caution' },
  ];
}

/** Names come from clients, and may contain characters that control a terminal. */
function showName(name: string | null): string {
  if (name === null) return '?';
  return /^[!-~]{1,60}$/.test(name) ? name : quoted(name);
}

export function prefixShard(shard: number, at: string): string {
  return shard === 0 ? at : `${shard}=${at}`;
}
