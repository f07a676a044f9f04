import { escapeControls } from '../../../lib/controls.ts';
import { fold, foldWords } from '../../../lib/fold.ts';
import { quoteLiterally } from '../../../lib/shell-words.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { cutOutMiddle, type ReadGroup } from '../../../model/read-report.ts';
import { shortenLists } from '../../../lib/sql/shorten-lists.ts';
import type { Style } from '../../../lib/style.ts';
import { usesPgCursor } from '../../../wire/postgres/reads/repeatable.ts';
import { hasOldSnapshot } from '../../../wire/reads/read.ts';
import type { ReviewedReads } from './accept-reads.ts';

const labelWidth = 15;
/** `--json` has more. */
const limits = { groups: 20, writes: 3, callers: 20, characters: 300 };

/** The findings of the check for stale reads, in the columns of the summary. */
export function describeReads(report: ReviewedReads, hadFaults: boolean, style: Style): readonly string[] {
  const row = (label: string, text: string, tone: keyof Style = 'dim'): readonly string[] =>
    foldWords(escapeControls(cutOutMiddle(text, limits.characters)).split(' '), 80 - labelWidth, 0).map(
      (line, i) => style[tone](`  ${i === 0 ? label : ''}`.padEnd(labelWidth)) + line,
    );
  const list = (label: string, groups: readonly ReadGroup[], tone: keyof Style): readonly string[] => [
    ...groups
      .slice(0, limits.groups)
      .flatMap(({ statement, times, nodes, detail, missed, callers }) => [
        ...row(label, shortenLists(statement), tone),
        ...row('', `${countTimes(times)} at ${joinWithAnd(nodes)}: ${detail}`),
        ...listCallers(
          callers,
          times,
          statement.includes('?') && !statement.includes('$1') ? '?' : '$',
        ).flatMap(([name, text]) => row(`  ${name}`, text)),
        ...(tone === 'bad' || groups === report.uncommitted ? listMissed(missed) : []).flatMap((text, i) =>
          row(i === 0 ? '  missed' : '  or', text),
        ),
      ]),
    ...(groups.length > limits.groups
      ? row(label, `${count(groups.length - limits.groups, 'more statement')}: see --json`, tone)
      : []),
  ];
  return [
    ...list('stale', report.stale, 'bad'),
    ...list('failed', report.failed, 'bad'),
    ...list('not judged', report.unjudged, 'caution'),
    ...list('uncommitted', report.uncommitted, 'caution'),
    ...list('recovered', report.recovered, 'dim'),
    ...list('allowed', report.allowed, 'dim'),
    ...(report.accepted ?? []).flatMap(({ acceptAs, result, reason }) =>
      row('accepted', `${acceptAs} (${result}${reason && `: ${reason}`})`),
    ),
    ...(report.acceptedFile?.gone ?? []).flatMap(({ statement, result }) =>
      row('gone', `${statement} (${result})`, 'caution'),
    ),
    ...report.unread.flatMap(({ reason, connections }) =>
      row('not read', `${reason} (${count(connections, 'connection')})`, 'caution'),
    ),
    ...listHints(report, hadFaults).flatMap((hint) => fold(escapeControls(hint), 80)),
  ];
}

function countTimes(times: number): string {
  return times === 1 ? 'once' : `${times} times`;
}

/** `sign` marks a parameter in the statement. */
function listCallers(
  callers: ReadGroup['callers'],
  reads: number,
  sign: string,
): readonly (readonly [string, string])[] {
  const shown = callers.slice(0, limits.callers);
  const rows: [string, string][] = [];
  for (const { comment, times, parameters } of shown) {
    if (comment !== '' || callers.length > 1)
      rows.push(['caller', `${comment || 'no comment'}, ${countTimes(times)}`]);
    const sets = parameters.map((values) =>
      values.map((value, i) => `${sign}${i + 1} = ${value}`).join(', '),
    );
    if (sets.length > 0) rows.push(['with', sets.join('; ')]);
  }
  const rest = shown.reduce((left, { times }) => left - times, reads);
  return rest === 0 ? rows : [...rows, ['caller', `others, ${countTimes(rest)}: see --json`]];
}

/** Empty if the file of accepted results needs no word. */
export function describeAcceptedFile(file: ReviewedReads['acceptedFile']): readonly string[] {
  if (file === undefined) return [];
  const { path, added, gone } = file;
  if (added !== null)
    return [`--accept added ${count(added, 'result')} to ${path}, and removed ${gone.length}.`];
  return gone.length === 0
    ? []
    : [`A result that is "gone" no longer occurs. --accept removes it from ${path}.`];
}

function listMissed(missed: ReadGroup['missed']): readonly string[] {
  const more = missed.length > limits.writes ? ['another write: see --json'] : [];
  return [...missed.slice(0, limits.writes).map(({ statement }) => shortenLists(statement)), ...more];
}

/** An ORM lists all columns. Only they give way to `*`, because a pattern without the conditions would allow other reads. */
function shortenPattern(pattern: string): string {
  return pattern.length <= 65
    ? pattern
    : pattern.replace(/^(?:declare .*? for )?(select) .*? (from) /i, '$1 * $2 ');
}

function listHints(report: ReviewedReads, hadFaults: boolean): readonly string[] {
  const { stale, unjudged, reads, readsWhileLate, commits, unlisted, unusedPatterns } = report;
  const [first] = [...stale, ...unjudged];
  return [
    report.uncommitted.length > 0 &&
      'If a read needs an uncommitted write, send it through the connection of that transaction. The write may also belong to another request, or to other rows.',
    ...describeAcceptedFile(report.acceptedFile),
    unlisted > 0 && `The lists had no room for ${count(unlisted, 'more read')}.`,
    ...unusedPatterns.map((one) => `No read at a replica matched \`--allow ${quoteLiterally(one)}\`.`),
    reads === 0 &&
      'If the program should read at a replica, give it REPLICA_URL, or set its own variable with `--env NAME=replicas`.',
    !hadFaults &&
      reads > 0 &&
      commits > 0 &&
      readsWhileLate === 0 &&
      report.uncommitted.length === 0 &&
      'No replica was late during a read, so this proves little. Add `--lag 1s`.',
    unjudged.some(({ detail }) => detail.includes(usesPgCursor)) &&
      "replab can judge a read only without a cursor. For Django's .iterator(), set DISABLE_SERVER_SIDE_CURSORS in the replica's entry of DATABASES.",
    unjudged.some(({ detail }) => detail.includes(hasOldSnapshot)) &&
      'To get a new snapshot, end the transaction before the read, or use autocommit or READ COMMITTED.',
    first !== undefined && 'The usual fix is to read at the leader after a write.',
    first !== undefined &&
      `If a statement may read old rows, accept it with \`--allow ${quoteLiterally(shortenPattern(first.pattern))}\`.`,
    first !== undefined && '--accept keeps all these results in a file: see `replab help accepting`.',
  ].filter((hint) => hint !== false);
}
