import { count, someOf, beginSentence } from '../../lib/text.ts';
import { ranOutOfTime, type CheckedClaim } from '../../verify/checkers/check-report.ts';
import type { Contradiction } from './page/page-data.ts';
import type { ClaimName } from '../../verify/checkers/checkers.ts';
import type { Operation } from '../../verify/history/operation.ts';
import type { JudgedHistory } from './judge-histories.ts';
import { sayDeed, sayWrite } from './plain-words.ts';
import { sayGap, sayStaleRead } from './stale-reads.ts';
import type { StaleRead } from '../../verify/checkers/staleness/stale-reads.ts';

/** A contradiction whose operations are named by the lines of their history, in rising order. */
export interface Witnessed extends Omit<Contradiction, 'operations'> {
  readonly lines: readonly number[];
  readonly isPromised: boolean;
}

type Findings = Pick<JudgedHistory, 'claims' | 'byLine' | 'stale' | 'given'>;

/** The meaning of a violation of each claim. It follows the story of the operations. */
const conclusions: Readonly<Record<ClaimName, string>> = {
  linearizable: 'A single copy of the data could not have answered like this.',
  sequential: 'No single order of the operations fits what each client saw.',
  'causal-convergence': 'No order of the writes that puts causes first fits all these reads.',
  'causal-memory': 'No order of the writes that puts causes first fits what one client saw.',
  causal: 'These answers break the order of cause and effect.',
  'strict-serializable': 'These transactions cannot have run one by one at these times.',
  serializable: 'These transactions cannot have run one by one, in any order.',
  'snapshot-isolation': 'These transactions cannot each have had a snapshot without a conflicting write.',
  'read-committed': 'Committed writes alone do not explain these answers.',
  'read-your-writes': 'A client did not see its own write.',
  'monotonic-reads': 'A client saw less than it had seen before.',
  'monotonic-writes': "A client's later write was visible without its earlier one.",
  'writes-follow-reads': 'A write was visible without what its author had read.',
  'consistent-prefix': 'A later write was visible without an earlier one.',
  'lost-writes': 'The data in the end do not match the confirmed writes.',
  'lost-updates': 'An update did not take effect exactly once.',
  convergence: 'The nodes still differ in the end.',
  staleness: 'A read missed a write that was already confirmed.',
};

const orderClaims = [
  'linearizable',
  'staleness',
  'sequential',
  'causal-convergence',
  'causal-memory',
  'causal',
] as const;

/** The claims whose violation the sentence of each kind of stale read explains. */
const explainedClaims: Readonly<Record<StaleRead['kind'], readonly ClaimName[]>> = {
  order: [...orderClaims, 'consistent-prefix', 'writes-follow-reads', 'monotonic-writes'],
  own: [...orderClaims, 'read-your-writes'],
  back: [...orderClaims, 'monotonic-reads'],
  plain: ['linearizable', 'staleness'],
};

const maxTold = 5;

/** One stale read violates many claims. So claims that have the same story and standing become one entry. */
export function listWitnessed(findings: Findings): readonly Witnessed[] {
  if (findings.given !== undefined) return findings.given;
  const each = findings.claims.flatMap((claim) => {
    if (claim.witness === null) return [];
    const lines = [...new Set(claim.witness.operations.map(({ line }) => line))].toSorted((a, b) => a - b);
    const operations = lines.flatMap((line) => findings.byLine.get(line) ?? []);
    const brief = tellBriefly(claim, operations, findings);
    const story = `${beginSentence(brief ?? tellInOrder(operations))}.`;
    const why =
      brief === null
        ? [
            `${story} ${conclusions[claim.name as ClaimName]}`,
            ...claim.witness.why.map((one) => one.replaceAll('`', '')),
          ]
        : [story];
    return [{ claim, lines, story, why }];
  });
  const groups = Map.groupBy(each, ({ claim, story }) => `${claim.promise?.state} ${story}`);
  return [...groups.values()].map((group) => {
    const { why, lines, claim } = group[0]!;
    return {
      claim: [...new Set(group.map((one) => one.claim.name))].join(', '),
      standing: describeStanding(claim),
      isPromised: claim.promise?.state === 'promised',
      why,
      lines,
    };
  });
}

/** Null unless one lost write or one stale read of the witness explains the violation. */
function tellBriefly(
  { name, lost }: CheckedClaim,
  operations: readonly Operation[],
  { stale }: Findings,
): string | null {
  const gone = operations.find(({ line }) => lost?.some((one) => one.line === line));
  if (gone !== undefined) return `${sayWrite(gone)} was confirmed, but in the end it is gone`;
  for (const { line } of operations) {
    const found = stale?.get(line);
    if (found === undefined || !operations.includes(found.missed)) continue;
    const { kind, read, missed, before } = found;
    const isInWitness = before === undefined || operations.includes(before);
    if (isInWitness && explainedClaims[kind].includes(name as ClaimName)) return sayStaleRead(found);
    if (explainedClaims.plain.includes(name as ClaimName))
      return sayStaleRead({ kind: 'plain', read, missed });
  }
  return null;
}

/** Tells only the last of many operations, because those show the contradiction. */
function tellInOrder(operations: readonly Operation[]): string {
  const told = operations.slice(-maxTold);
  const left = operations.length - told.length;
  const deeds = told.map((one, i) =>
    i === 0 ? sayDeed(one) : `${sayGap(told[i - 1]!, one)} ${sayDeed(one)}`,
  );
  return `${left === 0 ? '' : `after ${count(left, 'other operation')}, `}${deeds.join('; ')}`;
}

function describeStanding({ promise }: CheckedClaim): string {
  if (promise === null) return '';
  const words = { promised: 'a broken promise', allowed: 'allowed', unknown: 'perhaps promised' } as const;
  return `${words[promise.state]}: ${promise.why}`;
}

/** A sentence about the claims that a checker could not decide, so that a page without contradictions proves nothing. */
export function describeUndecided(history: string, claims: readonly CheckedClaim[]): readonly string[] {
  const names = claims.filter(ranOutOfTime).map(({ name }) => name);
  return names.length === 0
    ? []
    : [`The checkers had too little time to decide ${someOf(names)} for ${history}.`];
}
