import type { ReadGroup, ReadReport } from '../../../model/read-report.ts';
import type { Context } from '../../cli/command.ts';
import {
  openAccepted,
  type AcceptedResult,
  type AcceptedResults,
  type AcceptOptions,
} from '../accepted/accepted.ts';
import type { TestedProgram } from '../program/tested-program.ts';

const results = {
  stale: 'stale',
  failed: 'failed',
  unjudged: 'not judged',
  uncommitted: 'uncommitted',
} as const;
const lists = Object.keys(results) as readonly (keyof typeof results)[];

/** A report in which the accepted groups have left their lists. */
export interface ReviewedReads extends ReadReport {
  readonly accepted?: readonly (ReadGroup & { readonly result: string; readonly reason: string })[];
  readonly acceptedFile?: {
    readonly path: string;
    /** The number of entries that `--accept` has added; null without it. */
    readonly added: number | null;
    /** The entries that no longer occur. `--accept` has removed them. */
    readonly gone: readonly AcceptedResult[];
  };
}

export function openAcceptedReads(
  context: Context,
  program: TestedProgram,
  options: AcceptOptions,
): Promise<AcceptedResults> {
  return openAccepted(context, program, 'stale-reads', options, {
    results: Object.values(results),
    traps: [],
  });
}

/** Throws only if it `saves`. `hasPassed`: the program has run to its end. */
export function acceptReads(
  report: ReadReport,
  file: AcceptedResults,
  hasPassed: boolean,
  saves: boolean,
): ReviewedReads {
  const present = lists.flatMap((list) =>
    report[list].map((group) => ({ statement: group.acceptAs, result: results[list], group })),
  );
  const isWhole = hasPassed && report.unread.length === 0 && report.unlisted === 0;
  const isIn = (groups: readonly ReadGroup[], { statement }: AcceptedResult): boolean =>
    groups.some(({ acceptAs }) => acceptAs === statement);
  const gone = file
    .listGone(present, (entry) => isWhole && isIn(report.recovered, entry), isWhole)
    .filter((entry) => !isIn(report.unjudged, entry));
  const added = present.filter((one) => file.find(one) === undefined);
  if (saves) file.save(added, gone);
  const left = new Set(saves ? [] : added.map(({ group }) => group));
  return {
    ...report,
    ...Object.fromEntries(lists.map((list) => [list, report[list].filter((group) => left.has(group))])),
    accepted: present
      .filter(({ group }) => !left.has(group))
      .map((one) => ({ ...one.group, result: one.result, reason: file.find(one)!.reason })),
    acceptedFile: { path: file.path, added: saves ? added.length : null, gone },
  };
}
