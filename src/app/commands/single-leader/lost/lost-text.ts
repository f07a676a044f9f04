import { count } from '../../../../lib/text.ts';
import type { LostChange, LostReport } from '../../../../model/lost-report.ts';
import { quoted } from '../../quoted.ts';
import type { Style } from '../../style.ts';
import { table, type TableCell } from '../../table.ts';

/** The verdict comes last, because the list can be longer than a screen. */
export function formatLost(report: LostReport, limit: number | null, style: Style): string {
  const { writes, unlisted, unknown } = report;
  const shown = limit === null ? writes : writes.slice(-limit);
  const head = ['POSITION', 'KEY', 'VALUE', 'CLIENT', 'TIME (UTC)', 'STATE'];
  return [
    ...(shown.length === 0 ? [] : [table(head, shown.map(rowOf), style), '']),
    ...(shown.length < writes.length ? [`--limit hides ${count(writes.length - shown.length, 'row')}`] : []),
    ...unlisted.map(
      (run) =>
        `${count(run.count, 'write')} from ${placeOf(run.shard, run.first)} on: the keys and values are not known`,
    ),
    formatVerdict(report, style),
    ...unknown.map((why) => style.caution(`the list may be incomplete: ${why}`)),
  ].join('\n');
}

function formatVerdict({ count: known, perhaps, complete }: LostReport, style: Style): string {
  const more =
    perhaps === 0
      ? ''
      : `; ${count(perhaps, known === 0 ? 'lost write' : 'other lost write')} may have been acknowledged`;
  if (known > 0)
    return style.bad(`${count(known, 'acknowledged write')} ${known === 1 ? 'is' : 'are'} lost${more}`);
  return complete
    ? style.good('no acknowledged write is lost')
    : style.caution(`no acknowledged write is known to be lost${more}`);
}

const prepositions = { stranded: 'on', discarded: 'by', kept: 'by', gone: 'from all disks' };

function rowOf({
  shard,
  at,
  key,
  value,
  operation,
  client,
  time,
  state,
  nodes,
  acknowledged,
}: LostChange): readonly TableCell[] {
  const written = value === null ? '(deleted)' : quoted(value);
  const where = `${state} ${prepositions[state]} ${nodes.join()}`.trim();
  return [
    placeOf(shard, at),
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

function placeOf(shard: number, at: string): string {
  return shard === 0 ? at : `${shard}=${at}`;
}
