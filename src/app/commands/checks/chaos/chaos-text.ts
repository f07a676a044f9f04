import type { ChaosStep } from '../../../../faults/chaos-plan.ts';
import { standingOf, type CheckedClaim } from '../../../../verify/checkers/check-report.ts';
import type { Style } from '../../../../lib/style.ts';
import { formatStepTime, type ChaosRun, type CheckedLoad } from './run-chaos.ts';

/** The claims of all loads by their results. A claim can be in several lists, because the loads differ. */
export interface ChaosVerdict {
  readonly verdict: 'valid' | 'violated' | 'unknown';
  readonly held: readonly string[];
  readonly allowed: readonly string[];
  readonly broken: readonly string[];
}

type Standing = 'held' | 'allowed' | 'broken' | 'undecided';

/** Null: the claim was neither promised nor violated. */
function classifyClaim(claim: CheckedClaim): Standing | null {
  const standing = standingOf(claim);
  if (claim.promise?.state === 'allowed') return claim.verdict === 'violated' ? 'allowed' : null;
  if (standing === 'valid') return 'held';
  return standing === 'violated' ? 'broken' : 'undecided';
}

/** A run is valid only if a fault took effect, the cluster recovered and converged, and each load showed a promise that held. */
export function judgeChaos({ steps, loads, crashed, notRecovered }: ChaosRun): ChaosVerdict {
  const claims = loads.flatMap((load) => load.claims);
  const list = (standing: Standing): readonly string[] => [
    ...new Set(claims.filter((claim) => classifyClaim(claim) === standing).map(({ name }) => name)),
  ];
  const lists = { held: list('held'), allowed: list('allowed'), broken: list('broken') };
  if (lists.broken.length > 0 || crashed.length > 0) return { verdict: 'violated', ...lists };
  const isShown =
    notRecovered === null &&
    steps.some(({ error, isOptional }) => error === null && !isOptional) &&
    loads.every((load) => load.verdict === 'valid' && hasConverged(load));
  return { verdict: isShown ? 'valid' : 'unknown', ...lists };
}

function hasConverged({ claims }: CheckedLoad): boolean {
  return claims.some(({ name, verdict }) => name === 'convergence' && verdict === 'valid');
}

export function listSteps(plan: readonly ChaosStep[]): readonly string[] {
  return plan.map((step) => `${formatStepTime(step)}  ${step.line}`);
}

export function describeChaos(run: ChaosRun, style: Style): readonly string[] {
  const { verdict, allowed, broken } = judgeChaos(run);
  const endings = {
    valid: style.good(
      `valid: no promise was broken${allowed.length === 0 ? '' : '; the violations above are allowed'}`,
    ),
    violated: style.bad(
      `violated: ${[...broken, ...run.crashed.map((node) => `${node} crashed`)].join(', ')}`,
    ),
    unknown: style.caution('not decided: no promise was seen broken, but the run shows too little'),
  };
  return [
    ...run.steps.flatMap(({ line, error }) => (error === null ? [] : [style.dim(`${line}: ${error}`)])),
    ...(run.notRecovered === null ? [] : [style.caution(`The cluster did not recover: ${run.notRecovered}`)]),
    ...run.loads.flatMap((load) => describeLoad(load, style)),
    '',
    ...(run.loads.every(hasConverged)
      ? []
      : [style.caution('The final reads did not show that all replicas are equal.')]),
    endings[verdict],
  ];
}

/** Some claims have the name of the anomaly that they exclude. */
function nameHeld(claim: string): string {
  return /^(lost-|staleness)/.test(claim) ? `no ${claim}` : claim;
}

function describeLoad(
  { id, workload, operations: { ok, fail, info }, claims }: CheckedLoad,
  style: Style,
): readonly string[] {
  const paints = { broken: 'bad', held: 'good', allowed: 'dim', undecided: 'caution' } as const;
  const lines = Object.entries(paints).flatMap(([standing, paint]) => {
    const whyOf = ({ promise, reason }: CheckedClaim): string =>
      standing === 'held' || (reason ?? promise?.why) === undefined
        ? ''
        : ` (${standing === 'broken' ? 'promised: ' : ''}${reason ?? promise?.why})`;
    const byWhy = Map.groupBy(
      claims.filter((claim) => classifyClaim(claim) === standing),
      whyOf,
    );
    return Array.from(
      byWhy,
      ([why, same]) =>
        `  ${style[paint](standing.padEnd(9))}  ${same.map(({ name }) => (standing === 'held' ? nameHeld(name) : name)).join(', ')}${why}`,
    );
  });
  return [`${style.bold(id)} ${workload}: ${ok} ok, ${fail} failed, ${info} unknown`, ...lines];
}
