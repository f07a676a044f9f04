import { escapeControls } from '../../../lib/controls.ts';
import { fold, foldWords } from '../../../lib/fold.ts';
import { quoteLiterally } from '../../../lib/shell-words.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { cutOutMiddle, type ReadGroup, type ReadReport } from '../../../model/read-report.ts';
import { shortenLists } from '../../../model/trap-words.ts';
import type { Style } from '../../../lib/style.ts';
import { judgeReadReport } from './read-verdict.ts';

const labelWidth = 15;
/** `--json` has more. */
const most = { groups: 20, writes: 3, characters: 300 };

/** The findings of `--check stale-reads`, in the columns of the summary. */
export function describeReads(
  report: ReadReport | null,
  hadFaults: boolean,
  style: Style,
): readonly string[] {
  const { text, tone } = judgeReadReport(report);
  return [`replab: ${style[tone](text)}`, ...(report === null ? [] : listFindings(report, hadFaults, style))];
}

function listFindings(report: ReadReport, hadFaults: boolean, style: Style): readonly string[] {
  const row = (label: string, text: string, tone: keyof Style = 'dim'): readonly string[] =>
    foldWords(escapeControls(cutOutMiddle(text, most.characters)).split(' '), 80 - labelWidth, 0).map(
      (line, i) => style[tone](`  ${i === 0 ? label : ''}`.padEnd(labelWidth)) + line,
    );
  const list = (label: string, groups: readonly ReadGroup[], tone: keyof Style): readonly string[] => [
    ...groups
      .slice(0, most.groups)
      .flatMap(({ statement, times, nodes, detail, missed }) => [
        ...row(label, shortenLists(statement), tone),
        ...row('', `${times === 1 ? 'once' : `${times} times`} at ${joinWithAnd(nodes)}: ${detail}`),
        ...(tone === 'bad' ? listMissed(missed) : []).flatMap((text, i) =>
          row(i === 0 ? '  missed' : '  or', text),
        ),
      ]),
    ...(groups.length > most.groups
      ? row(label, `${count(groups.length - most.groups, 'more statement')}: see --json`, tone)
      : []),
  ];
  return [
    ...list('stale', report.stale, 'bad'),
    ...list('failed', report.failed, 'bad'),
    ...list('not judged', report.unjudged, 'caution'),
    ...list('allowed', report.allowed, 'dim'),
    ...report.unread.flatMap(({ reason, connections }) =>
      row('not read', `${reason} (${count(connections, 'connection')})`, 'caution'),
    ),
    ...listHints(report, hadFaults).flatMap((hint) => fold(escapeControls(hint), 80)),
  ];
}

function listMissed(missed: ReadGroup['missed']): readonly string[] {
  const more = missed.length > most.writes ? ['another write: see --json'] : [];
  return [...missed.slice(0, most.writes).map(({ statement }) => shortenLists(statement)), ...more];
}

function listHints(report: ReadReport, hadFaults: boolean): readonly string[] {
  const { stale, unjudged, reads, readsWhileLate, commits, unlisted, unusedPatterns } = report;
  const [first] = [...stale, ...unjudged];
  const example =
    first !== undefined && first.pattern.length <= 65 ? quoteLiterally(first.pattern) : 'PATTERN';
  return [
    unlisted > 0 && `The lists had no room for ${count(unlisted, 'more read')}.`,
    ...unusedPatterns.map((one) => `No read at a replica matched \`--allow ${quoteLiterally(one)}\`.`),
    reads === 0 &&
      'That is right if the program reads only at the leader. If not, give it REPLICA_URL, or set its own variable with `--env NAME=replicas`.',
    !hadFaults &&
      reads > 0 &&
      commits > 0 &&
      readsWhileLate === 0 &&
      'No replica was late during a read, so this proves little. Add `--lag 1s`.',
    first !== undefined && `If a statement may read old rows, accept it with \`--allow ${example}\`.`,
  ].filter((hint) => hint !== false);
}
