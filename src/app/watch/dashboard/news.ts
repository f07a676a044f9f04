/**
 * Chooses the events for the few rows of the dashboard. A partition and an election cause dozens of events, and the newest
 * are rarely the news. With three rows, they become:
 *
 *     +3.10s  ✕ The partition f1 separated n1 and n2 from n3, n4 and n5
 *     +5.20s  ★ n3 became the leader of epoch 2
 *     +5.21s  ● n3 began to send n5 its log after entry 289 (+1 similar)
 */
import type { ClusterEvent } from '../../../model/event.ts';
import { isNamed, isOneOf } from '../../../replication/events/event.ts';
import { findMark } from '../event-marks.ts';
import { eventRows, type EventRow } from '../event-rows.ts';

/** News competes for a row as if it were this much newer. So it outlasts the events that it causes, but not all later ones. */
const newsBonusMs = 60_000;

/** At most `maxRows` rows, the oldest first. */
export function chooseNews(events: readonly ClusterEvent[], maxRows: number): readonly EventRow[] {
  const rows = foldChatter(eventRows(events, ''));

  const rank = (row: EventRow): number =>
    row.events[0].tMs + (isNews(row) || losesWrite(row) ? newsBonusMs : 0);
  const chosen = new Set(rows.toSorted((a, b) => rank(a) - rank(b)).slice(-maxRows));
  return rows.filter((row) => chosen.has(row));
}

/** News is what has a mark on the time axis, a loss of data, a repair, or the return of a node. All else is chatter. */
function isNews({ events: [event], before }: EventRow): boolean {
  if (event.name === 'started') return before.has(event.node!);
  return (
    findMark(event).length > 0 ||
    isOneOf(event.name, 'discarded', 'hints-expired', 'wiped', 'disk-restored', 'repair')
  );
}

/** Conflicts come by the hundred, so they are folded like chatter. But one that discards a write ranks as news. */
function losesWrite({ events: [event] }: EventRow): boolean {
  return isNamed('conflict')(event) && Boolean(event.fields.losers);
}

/** Between two pieces of news, the newest event of each name stands for the others, unless it would hide a lost write. */
function foldChatter(rows: readonly EventRow[]): readonly EventRow[] {
  const kept = new Set<EventRow>();
  const newestByName = new Map<string, EventRow>();
  for (const row of rows) {
    if (isNews(row)) newestByName.clear();
    const { name } = row.events[0];
    const earlier = newestByName.get(name);
    const shown = earlier !== undefined && losesWrite(earlier) && !losesWrite(row) ? earlier : row;
    const newest = earlier === undefined ? row : { ...shown, folded: (earlier.folded ?? 0) + 1 };
    if (earlier !== undefined) kept.delete(earlier);
    kept.add(newest);
    if (!isNews(row)) newestByName.set(name, newest);
  }
  return [...kept].toSorted((a, b) => a.events[0].seq - b.events[0].seq);
}
