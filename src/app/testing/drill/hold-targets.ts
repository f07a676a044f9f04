/** Chooses the requests that the proxy holds before a freeze, from samples of the server's requests. */
import type { KindTarget, OtherTarget, RequestKind } from '../../../model/query-gate.ts';

export interface QuerySamples {
  /** The requests while no probe ran, which come from the loops of the server. */
  readonly idle: readonly RequestKind[];
  readonly probes: readonly (readonly RequestKind[])[];
}

/** Prepared statements can be of one kind. Further requests of a kind come from a loop in the code, and share one timeout. */
const maxPerKind = 8;
/** A fast loop of the server would otherwise cost one timeout for each of its turns. */
export const maxPerLoop = 3;

/** A kind is stable if two samples have it, or if a loop repeats it. Requests of other kinds cannot shift its targets. */
export function listStableTargets({ idle, probes }: QuerySamples): readonly KindTarget[] {
  const samples = [...probes, idle];
  return [...new Set(samples.flat())].flatMap((kind) => {
    const counts = samples.map((sample) => sample.filter((one) => one === kind).length);
    const [inProbe, inIdle] = [Math.max(...counts.slice(0, -1)), counts.at(-1)!];
    if (counts.filter(Boolean).length < 2 && inIdle < 2) return [];
    const max = inProbe > inIdle ? maxPerKind : maxPerLoop;
    return countUpTo(Math.min(max, Math.max(1, inProbe))).map((nth) => ({ kind, nth }));
  });
}

/** A request whose kind changes has only its position among the requests of no `held` kind. */
export function listOtherTargets(
  { idle, probes }: QuerySamples,
  held: ReadonlySet<RequestKind>,
): readonly OtherTarget[] {
  const countOthers = (sample: readonly RequestKind[]): number =>
    sample.filter((one) => !held.has(one)).length;
  const others = Math.max(...probes.map(countOthers)) + Math.min(maxPerLoop, countOthers(idle));
  return countUpTo(others).map((nth) => ({ except: [...held], nth }));
}

export function countUpTo(last: number): readonly number[] {
  return Array.from({ length: last }, (_, at) => at + 1);
}
