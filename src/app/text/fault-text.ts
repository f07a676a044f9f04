import type { FaultView, HitView, LinkView } from '../../model/snapshot.ts';
import { linkName } from '../../model/link-endpoint.ts';
import type { EndedFault } from '../../cluster/control/message.ts';
import { formatDuration } from '../../lib/duration.ts';
import { count } from '../../lib/text.ts';
import type { Style } from '../../lib/style.ts';
import { table, type TableCell } from './table.ts';
import { breaksLinks } from '../../faults/faults.ts';
import type { TrapView } from '../../model/commit.ts';
import { describeTrapState, listTrapBlindSpots } from '../../model/trap-words.ts';

/**
 * `54 messages, 14 with data, 2 lost`: the messages that a fault held back or slowed, and its other effects. If none of
 * the messages had data, the text says so, because such a fault proves nothing.
 */
export function hitText(hit: HitView): string {
  return listHits(hit).join(', ') || 'nothing yet';
}

function listHits(hit: HitView): readonly string[] {
  const frames = Object.values(hit.byClass).reduce((sum, number) => sum + number, 0);
  const counts = Object.entries(hit.counts).filter(([, number]) => number > 0);
  return [
    ...(frames + hit.bytes > 0 ? [describeTraffic(hit, frames)] : []),
    ...counts.map(([what, number]) => countText(what, number)),
  ];
}

/** The proxy does not know the protocol of a real engine or of a user's program, so it cannot tell data from heartbeats there. */
function describeTraffic({ byClass, bytes, payload }: HitView, frames: number): string {
  if ('chunk' in byClass) return `${count(bytes, 'byte')} in ${count(frames, 'chunk')}`;
  if ('custom' in byClass) return count(frames, 'message');
  return `${frames > 0 ? count(frames, 'message') : count(bytes, 'byte')}, ${payload || 'none'} with data`;
}

/** `2 connections reset`, or for a fault on a node `40 requests` or `350ms wait`. The end of the name is the unit. */
function countText(name: string, number: number): string {
  if (name === 'reset') return `${count(number, 'connection')} reset`;
  if (name === 'behindMs') return `behind for ${formatDuration(number)}`;
  const [, what] = /^(.+)Ms$/.exec(name) ?? [];
  if (what !== undefined) return `${formatDuration(number)} ${what}`;
  const words =
    name === 'stamps' ? 'timestamps' : name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return words.endsWith('s')
    ? count(Math.round(number), words.slice(0, -1))
    : `${Math.round(number)} ${words}`;
}

/** A line for each fault that the new one replaced. */
export function replacedText(replaced: readonly EndedFault[]): string {
  return replaced
    .map(({ id, text, hit }) => `\nit replaces ${id} (${text}): ${effectText(hit, text)}`)
    .join('');
}

/** The effects of a fault (`text`, as it was typed) until its end. */
export function effectText(hit: HitView, text: string, trap?: TrapView): string {
  if (trap !== undefined)
    return [`it had ${describeTrapState(trap)}`, ...listTrapBlindSpots(trap)].join('; it ');
  if (listHits(hit).length === 0) return 'it affected nothing';
  const { refused = 0, reset = 0, closedPorts = 0 } = hit.counts;
  if ('behindMs' in hit.counts) return `it kept nodes ${hitText(hit)}`;
  if (isOnNode(hit) && refused > 0) return `it refused ${count(refused, 'write')}`;
  const endings = [
    ...(reset > 0 ? [`reset ${count(reset, 'connection')}`] : []),
    ...(closedPorts > 0 ? [`closed ${count(closedPorts, 'port')} to clients`] : []),
  ];
  if (endings.length > 0) return `it ${endings.join(' and ')}`;
  const isHeld = breaksLinks(text) && !('custom' in hit.byClass);
  // A node resends a write until it is acknowledged, so a few writes make many messages.
  const retries = isHeld && hit.payload > 1 && !('chunk' in hit.byClass) ? ' (with retries)' : '';
  return `it ${isHeld ? 'held back' : 'affected'} ${hitText(hit)}${retries}`;
}

/** True for a fault on a node: it has no effects on links. */
function isOnNode({ byClass, bytes, connections, counts }: HitView): boolean {
  return Object.keys(byClass).length + bytes + connections === 0 && Object.keys(counts).length > 0;
}

export function faultTable(faults: readonly FaultView[], tMs: number, style: Style): string {
  const isEnding = faults.some(({ untilMs }) => untilMs !== null);
  const rows = faults.map((fault): TableCell[] => [
    { text: fault.id, paint: 'bold' },
    fault.text,
    formatDuration(tMs - fault.sinceMs),
    ...(isEnding ? [fault.untilMs === null ? '-' : formatDuration(Math.max(0, fault.untilMs - tMs))] : []),
    describeAffected(fault),
  ]);
  const head = ['FAULT', 'WHAT', 'AGE', ...(isEnding ? ['ENDS IN'] : []), 'AFFECTED'];
  const notes = faults.flatMap(({ id, trap }) => (trap === undefined ? [] : listTrapNotes(id, trap, style)));
  return [table(head, rows, style), ...notes].join('\n');
}

function describeAffected({ hit, trap }: FaultView): TableCell {
  if (trap === undefined) return { text: hitText(hit), paint: hit.payload > 0 ? 'caution' : 'dim' };
  if (trap.fired !== null) return { text: '1 commit', paint: 'caution' };
  return { text: `nothing yet${trap.passed > 0 ? `, ${trap.passed} passed` : ''}`, paint: 'dim' };
}

/** A statement is too long for a cell of the table. */
function listTrapNotes(id: string, trap: TrapView, style: Style): readonly string[] {
  return [
    ...(trap.fired === null ? [] : [`${style.bold(id)} ${describeTrapState(trap)}`]),
    ...listTrapBlindSpots(trap).map((clause) => style.caution(`${id} ${clause}`)),
  ];
}

/** The links that faults make slow, with their delays, which include the distance; null if there are none. */
export function slowLinkTable(links: readonly LinkView[], style: Style): string | null {
  const slow = links.filter(({ state }) => state === 'slow');
  if (slow.length === 0) return null;
  const distant = slow.some(({ latencyMs }) => latencyMs > 0);
  const rows = slow.map((link): TableCell[] => [
    { text: linkName(link), paint: 'bold' },
    ...(distant ? [delayText(link.latencyMs)] : []),
    delayText(link.delayMs),
    delayText(link.roundTripMs),
    String(link.held.forward + link.held.back),
    link.faults.join(' '),
  ]);
  const head = [
    'SLOW LINK',
    ...(distant ? ['DISTANCE'] : []),
    'ONE WAY',
    'ROUND TRIP',
    'BYTES IN FLIGHT',
    'FAULT',
  ];
  return table(head, rows, style, distant ? [1, 2, 3, 4] : [1, 2, 3]);
}

function delayText(ms: number): string {
  return ms === 0 ? '-' : formatDuration(ms);
}
