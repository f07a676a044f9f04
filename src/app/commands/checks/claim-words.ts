import type { ClaimName } from '../../../verify/checkers/checkers.ts';
import {
  isUnpromised,
  standingOf,
  type CheckedClaim,
  type CheckReport,
} from '../../../verify/checkers/check-report.ts';
import { count } from '../../../lib/text.ts';

/** Each claim in a few words, for the line that says that it holds. The checkers have the exact definitions. */
const gists: Readonly<Record<ClaimName, string>> = {
  linearizable: 'each key acted like one copy',
  sequential: 'one order explains all reads',
  'causal-convergence': 'all users agree which write won',
  'causal-memory': 'each user saw writes in one order',
  causal: 'no effect came before its cause',
  'read-your-writes': 'users saw their own writes',
  'monotonic-reads': 'no user went back to older data',
  'monotonic-writes': "a user's writes appeared in order",
  'writes-follow-reads': 'writes came after what users read',
  'consistent-prefix': 'nodes showed writes in their order',
  'lost-writes': 'no acknowledged write is lost',
  'lost-updates': 'no update undid another one',
  convergence: 'the nodes ended with equal values',
  staleness: 'no read returned old data',
  'read-committed': 'transactions read committed data',
  'snapshot-isolation': 'each transaction saw one snapshot',
  serializable: 'transactions acted one at a time',
  'strict-serializable': 'transactions acted in order of time',
};

const lossClaims: readonly ClaimName[] = ['lost-writes', 'lost-updates'];

/** Operations of several kinds can violate these claims, so no single noun fits their evidence. */
const mixedEvidence: readonly string[] = ['linearizable', 'sequential', 'lost-updates'] satisfies ClaimName[];

/** `users saw their own writes (12 reads)`. The number counts what could have shown a violation. */
export function describeHeld({ name, seen, of, figures }: CheckedClaim): string {
  if (figures?.['overwritten']) return 'each key ended with its last write';
  const evidence = mixedEvidence.includes(name) ? count(seen!, 'operation') : `${seen} ${of.split(' ')[0]}`;
  return `${gists[name as ClaimName]} (${evidence})`;
}

/** `#` stands for the number. */
const figureWords: Readonly<Record<string, string>> = {
  total: '# written',
  survivors: '# present at the end',
  recovered: '# present without an acknowledgement',
  overwritten: '# overwritten and so not checked (with one leader, `replab lost` checks them)',
  readsOfOwn: '# read after an own write',
  missing: '# without it',
  rereads: '# read again',
  backwards: '# older than before',
  reads: '# read',
  staleFinal: '# stale at the end',
  versionsMax: 'most writes missed #',
  staleMsMedian: 'behind by p50 # ms',
  staleMsP99: 'p99 # ms',
  visibleMs: 'max # ms',
  readsWithSiblings: '# with siblings',
  siblingsMax: 'most values in a read #',
};

/** Empty if the figures only repeat the line of the claim. Zeros are left out: without a verdict, `0 lost` is not known. */
export function describeFigures({ figures, seen }: CheckedClaim): string {
  const shown = Object.entries(figures ?? {}).filter(([, value]) => value !== null && value !== 0);
  const totals = ['total', 'acknowledged', 'survivors', 'readsOfOwn', 'rereads'];
  // `reads` is `seen` without the final reads.
  if (shown.every(([name, value]) => name === 'reads' || (totals.includes(name) && value === seen)))
    return '';
  return shown
    .map(([name, value]) => {
      const words =
        figureWords[name] ?? `# ${name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}`;
      return words.replace('#', String(Math.round(value!)));
    })
    .join(', ');
}

/** The sentence that follows the verdict of a whole history. */
export function explainVerdict({ verdict, claims, unjudged }: CheckReport): string {
  const namesOf = (isMeant: (claim: CheckedClaim) => boolean): string[] => [
    ...new Set(claims.filter(isMeant).map(({ name }) => name)),
  ];
  const withStanding = (standing: string): string[] => namesOf((claim) => standingOf(claim) === standing);
  const [held, violated, open] = (['valid', 'violated', 'unknown'] as const).map(
    (one) => claims.filter((claim) => claim.verdict === one).length,
  ) as [number, number, number];
  if (verdict === 'violated') return `The history breaks ${nameClaims(withStanding('violated'))}.`;
  if (verdict === 'valid') {
    const allowed = violated === 0 ? '' : `, ${violated} violated but not promised`;
    const unseen = claims.reduce((sum, { figures }) => sum + (figures?.['overwritten'] ?? 0), 0);
    const doubt = unseen === 0 ? '' : `; ${count(unseen, 'overwritten write')} not checked`;
    return `${count(held, 'claim')} held${allowed}${open === 0 ? '' : `, ${open} not decided`}${doubt}.`;
  }
  if (claims.length === 0) return 'No claim was checked.';
  if (isUnpromised(claims) && violated > 0)
    return `The history breaks ${count(violated, 'claim')}, but none was promised.`;
  const doubtful = withStanding('doubtful');
  if (doubtful.length > 0) return `The history breaks ${nameClaims(doubtful)}, which may have been promised.`;
  if (unjudged.length > 0) return `${count(unjudged.length, 'key')} could not be checked.`;
  if (open > 0) return `The history does not decide ${nameClaims(withStanding('unknown'))}.`;
  return 'The order between keys of different kinds was not checked.';
}

/** A long list would not fit the line, so it names only the claim that matters most: lost data, or else the strongest. */
function nameClaims(names: readonly string[]): string {
  if (names.length <= 2) return `the ${names.length === 1 ? 'claim' : 'claims'} ${names.join(' and ')}`;
  const first = lossClaims.find((name) => names.includes(name)) ?? names[0];
  return `${first} and ${names.length - 1} more claims`;
}
