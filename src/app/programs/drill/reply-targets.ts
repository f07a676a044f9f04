/**
 * Chooses the requests whose replies the proxy loses, from samples of the server's requests. Each letter is a kind of request:
 *
 *     without a probe   p
 *     three probes      a a x    a p a y    a a z p
 *     targets           the first a, the second a, the first of another kind (x, y or z), the first p
 */
import type { KindTarget, OtherTarget, RequestKind } from '../../../model/query-gate.ts';
import { countUpTo, maxPerLoop, type QuerySamples } from './hold-targets.ts';

export interface ReplyTarget {
  readonly request: KindTarget | OtherTarget;
  /** `probe`: most probes cause it. `loop`: the server also sends it without a probe. `rare`: it may not come again. */
  readonly role: 'probe' | 'loop' | 'rare';
}

/** The queries of the probe come first, because the number of the others varies from one sample to the next. */
export function listReplyTargets({ idle, probes }: QuerySamples): readonly ReplyTarget[] {
  const ofProbe: ReplyTarget[] = [];
  const ofLoops: ReplyTarget[] = [];
  const known = new Set(idle);
  for (const kind of new Set(probes.flat())) {
    const isSame = (other: RequestKind): boolean => other === kind;
    const usual = findUsual(probes.map((sample) => sample.filter(isSame).length));
    if (usual > 0) known.add(kind);
    const inIdle = idle.filter(isSame).length;
    for (const nth of countUpTo(usual > inIdle ? usual : Math.min(usual, maxPerLoop)))
      if (inIdle === 0) ofProbe.push({ request: { kind, nth }, role: 'probe' });
      else ofLoops.push({ request: { kind, nth }, role: 'loop' });
  }

  // A request whose kind changes each time has only its position among such requests.
  const counts = probes.map((sample) => sample.filter((kind) => !known.has(kind)).length);
  const others = countUpTo(Math.max(...counts)).map((nth) => ({ except: [...known], nth }));
  const usual = findUsual(counts);
  return [
    ...ofProbe,
    ...others.slice(0, usual).map((request) => ({ request, role: 'probe' as const })),
    ...ofLoops,
    ...others.slice(usual).map((request) => ({ request, role: 'rare' as const })),
  ];
}

/**
 * The first target that is untried. Concurrent queries change their order between samples, so the kind identifies a target.
 * But a tried one that is missing from `targets` has probably got a new kind, and so stands for the first of the unknown ones.
 */
export function chooseReplyTarget(
  targets: readonly ReplyTarget[],
  tried: readonly ReplyTarget[],
): ReplyTarget | undefined {
  const triedNames = new Set(tried.map(nameTarget));
  const untried = targets.filter((target) => !triedNames.has(nameTarget(target)));
  const renamed = tried.length - (targets.length - untried.length);
  return untried[renamed];
}

function nameTarget({ request }: ReplyTarget): string {
  return `${'kind' in request ? request.kind : 'other'} ${request.nth}`;
}

/** The largest count that more than half of the samples reach. */
function findUsual(counts: readonly number[]): number {
  return counts.toSorted((a, b) => b - a)[Math.floor(counts.length / 2)]!;
}
