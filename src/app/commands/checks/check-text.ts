import { formatDuration } from '../../../lib/duration.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { formatValue } from '../../../verify/history/value.ts';
import {
  isUnpromised,
  standingOf,
  type CheckedClaim,
  type CheckReport,
} from '../../../verify/checkers/check-report.ts';
import { count, capitalize } from '../../../lib/text.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import { listVisibility } from './visibility-text.ts';
import { countCells, padCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { fold } from '../../../lib/fold.ts';
import { isTooShort } from '../../../verify/checkers/judge.ts';
import { describeFigures, describeHeld, explainVerdict } from './claim-words.ts';

const paints = {
  valid: 'good',
  violated: 'bad',
  unknown: 'caution',
  doubtful: 'caution',
  allowed: 'dim',
} as const;

/** `isByHand`: the history is that of single commands, and the user has named no claims. */
export function checkText(report: CheckReport, style: Style, columns?: number, isByHand = false): string {
  const { ok, fail, info } = report.operations;
  const how = [`${ok} ok`, ...(fail > 0 ? [`${fail} failed`] : []), ...(info > 0 ? [`${info} unknown`] : [])];
  const on = report.model === null ? 'keys of several kinds' : `${report.model}s`;
  const what = `${report.transactions ? 'transactions' : 'operations'} on ${on}`;
  const keys = `${count(report.keys, 'key')}${report.keyed ? ', from tuples' : ''}`;
  const head = `${style.bold(escapeControls(report.file))}: ${what}, ${keys}; ${how.join(', ')}`;
  const untested = isByHand ? findUntested(report.claims) : [];
  const listed = report.claims.filter((claim) => !untested.includes(claim));
  const width = Math.max(0, ...listed.map((claim) => countCells(nameOf(claim))));
  const claims = [
    ...untestedLines(untested, style, columns),
    ...shortenReasons(listed).flatMap((claim) => claimLines(claim, width, style, columns)),
  ];
  const none = ['', 'There is no claim that fits these operations.'];
  const torn = report.torn
    ? [style.caution('The last line is incomplete: the process that wrote it was killed.')]
    : [];
  const unjudged = report.unjudged.map(({ key, why }) =>
    style.caution(escapeControls(`not checked: ${key}: ${why}`)),
  );
  return [
    ...(isBrief(style) ? [] : [head]),
    ...torn,
    ...listSkipped(report).map((line) => style.dim(line)),
    ...unjudged,
    ...(report.claims.length === 0 ? none : ['', ...claims]),
    ...(report.visibleAt.length === 0 ? [] : ['', ...listVisibility(report.visibleAt, style)]),
    ...listRemarks(report, isByHand).flatMap((remark) => ['', foldAfter('', 0, remark, columns)]),
    '',
    `${style.bold('Verdict:')} ${style[paints[report.verdict]](report.verdict)}. ${explainVerdict(report)}`,
  ]
    .join('\n')
    .replaceAll('\n\n\n', '\n\n');
}

/** A few single commands test few claims. A row for each of the others would hide those. */
function findUntested(claims: readonly CheckedClaim[]): readonly CheckedClaim[] {
  const untested = claims.filter(isTooShort);
  return untested.length > 2 ? untested : [];
}

function untestedLines(claims: readonly CheckedClaim[], style: Style, columns?: number): readonly string[] {
  if (claims.length === 0) return [];
  const text = `the history is too short for ${claims.map(nameOf).join(', ')}; --as CLAIM says what it lacks`;
  return [foldAfter(`${style.caution('unknown')}   `, 10, text, columns)];
}

function listRemarks(report: CheckReport, isByHand: boolean): readonly string[] {
  const { claims, heldAtFirst: held } = report;
  const isViolated = report.verdict === 'violated';
  return [
    report.model === 'multi-value-register' &&
      'A key can have several values here, so claims about one value, such as linearizable, do not apply.',
    claims.some(({ keys }) => keys !== null) &&
      'Keys in brackets were checked together, but not together with the other keys.',
    claims.some((claim) => claim.verdict === 'violated' && standingOf(claim) === 'allowed') &&
      'allowed: the claim is violated, but the cluster did not promise it. --as CLAIM shows the operations.',
    ...(isUnpromised(claims) ? [unpromisedText(report)] : explainUndecided(report)),
    isViolated &&
      held !== null &&
      `The first reads returned ${held}, which no operation wrote. If the keys had this value before the history began, add \`--initial ${quoteWord(held)}\`.`,
    isViolated && isByHand && explainByHand(claims),
  ].filter((remark) => remark !== false);
}

const skippedNouns = {
  fault: (lines: number) => `${count(lines, 'line')} about faults`,
  comment: (lines: number) => count(lines, 'comment'),
  text: (lines: number) => `${count(lines, 'other line')} of the log`,
  repeat: (times: number) => `earlier values of a repeated field in ${count(times, 'place')}`,
};

function listSkipped({ skipped }: CheckReport): readonly string[] {
  const parts = skipped.map(
    (one) => `${skippedNouns[one.kind](one.count)} (${one.count > 1 ? 'from ' : ''}line ${one.line})`,
  );
  return parts.length === 0 ? [] : [`left out: ${parts.join(', ')}`];
}

/** One cause often allows many violations. Rows that follow each other name it once. */
function shortenReasons(claims: readonly CheckedClaim[]): readonly CheckedClaim[] {
  const reasons = claims.map((claim) =>
    claim.verdict === 'violated' && standingOf(claim) === 'allowed' ? claim.promise!.why : null,
  );
  return claims.map((claim, i) =>
    reasons[i] !== null && reasons[i] === reasons[i - 1]
      ? { ...claim, promise: { ...claim.promise!, why: 'for the same reason' } }
      : claim,
  );
}

/** Explains exit 2 of a load whose few promises are all undecided. */
function explainUndecided({ claims }: CheckReport): readonly string[] {
  const promised = claims.filter(({ promise }) => promise?.state !== 'allowed');
  if (promised.length === claims.length || promised.some(({ verdict }) => verdict !== 'unknown')) return [];
  const names = promised.map(({ name }) => name).join(', ');
  return [
    `The exit code is 2, because the cluster promised only ${names}, which the history does not decide. Exit 0 needs at least one promise that was seen to hold. To require a claim, name it with --as.`,
    ...(promised.some(({ name }) => name === 'convergence')
      ? [
          'Convergence needs the final reads of all nodes. Next time, run `replab heal` and `replab start all` before the load ends.',
        ]
      : []),
  ];
}

/** Explains why a load that was promised nothing ends with exit 0 or 2. */
function unpromisedText({ verdict, claims }: CheckReport): string {
  const none = 'The cluster promised none of these claims';
  if (verdict === 'valid') return `${none}. The exit code is 0, because the history violates none of them.`;
  const why = claims.some((claim) => claim.verdict === 'violated')
    ? 'violations are allowed then, and nothing else was checked'
    : 'the history decides none of them';
  return `${none}. The exit code is 2, because ${why}. To require a claim, name it with --as.`;
}

/** A history of single commands can end with exit 1, although the cluster has done nothing wrong. */
function explainByHand(claims: readonly CheckedClaim[]): string {
  return claims.some(({ name, verdict }) => name === 'lost-writes' && verdict === 'violated')
    ? 'Some settings can lose a confirmed write, such as a failover with asynchronous replication, or last-write-wins. For single commands, `check` does not judge what yours promise.'
    : 'This can be correct: the cluster did not promise these claims for single commands, and a node that is behind may return an old value. Name the claims that you expect, as in `--as lost-writes`.';
}

/** Folds prose to a terminal, after the `start` of its first line. Elsewhere it stays one line. */
function foldAfter(start: string, indent: number, text: string, columns: number | undefined): string {
  const fits = columns === undefined || columns - indent < 30;
  return start + (fits ? text : fold(text, columns, indent).join('\n').trimStart());
}

/** The name of a claim, with its keys if not all keys were checked together. */
function nameOf({ name, keys }: CheckedClaim): string {
  if (keys === null) return name;
  const more = keys.length > 3 ? `, … ${keys.length} keys` : '';
  return `${name} (${escapeControls(keys.slice(0, 3).join(', '))}${more})`;
}

function claimLines(claim: CheckedClaim, width: number, style: Style, columns?: number): readonly string[] {
  const { verdict, promise, reason, seen, witness, ms } = claim;
  const standing = verdict === 'violated' ? standingOf(claim) : verdict;
  const short =
    standing === 'allowed' || standing === 'doubtful'
      ? promise!.why
      : (witness?.anomaly ?? reason ?? (seen === null ? '' : describeHeld(claim)));
  const time = ms >= 1000 ? `; the check took ${formatDuration(ms)}` : '';
  const start = `${style[paints[standing]](standing.padEnd(8))}  ${padCells(nameOf(claim), width)}  `;
  const indented = (text: string): string => foldAfter(' '.repeat(10), 10, text, columns);
  const lines = [
    foldAfter(start, width + 12, `${escapeControls(short)}${time}`.replace(/^; /, ''), columns).trimEnd(),
  ];
  const figures = describeFigures(claim);
  if (figures !== '') lines.push(style.dim(foldAfter(' '.repeat(width + 12), width + 12, figures, columns)));
  lines.push(...listLostWrites(claim, style).map((line) => `          ${line}`));
  if (witness === null || standing === 'allowed') return lines;
  const all = witness.operations.length;
  return [
    ...lines,
    style.dim(indented(`The claim: ${claim.claim}`)),
    ...(standing === 'violated' && promise !== null ? [indented(`This was promised: ${promise.why}.`)] : []),
    ...witness.why.map(escapeControls).map((sentence) => indented(`${capitalize(sentence)}.`)),
    '',
    ...witness.lanes.map((lane) => `            ${lane}`),
    ...(witness.drawn < all ? ['', `            (the last ${witness.drawn} of ${all})`] : []),
    ...(witness.cutShort === null
      ? []
      : ['', indented(`Fewer operations may be enough: ${cutShortTexts[witness.cutShort]}.`)]),
    '',
  ];
}

const cutShortTexts = {
  late: 'the search for them stopped early, and --shrink gives it more time',
  budget: 'the search for them used up the time, and --shrink with a larger --budget gives it more',
  work: 'there are too many choices to try them all',
} as const;

/** More lines than these would push the verdicts far off the screen. */
const maxListed = 100;

function listLostWrites({ lost }: CheckedClaim, style: Style): readonly string[] {
  if (lost === null || lost.length === 0) return [];
  const rows = lost
    .slice(0, maxListed)
    .map(({ key, value, session, endMs, at }) => [
      key ?? '-',
      formatValue(value),
      session,
      endMs === null ? '-' : formatDuration(Math.round(endMs)),
      at ?? '-',
    ]);
  const rest = lost.length - rows.length;
  return [
    ...table(['LOST KEY', 'VALUE', 'CLIENT', 'TIME', 'POSITION'], rows, style).split('\n'),
    ...(rest === 0 ? [] : [`and ${rest} more; --json lists all`]),
  ];
}
