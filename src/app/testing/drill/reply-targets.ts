/**
 * Chooses the requests whose replies the proxy loses, from samples of the server's requests. Each letter is a kind of request:
 *
 *     without a probe   p
 *     three probes      a x a    a p y a    a z a p
 *     targets           the first a, the first of another kind (x, y or z), the second a, the first p
 *
 * Unlike `hold-targets.ts`, this keeps the order of the probe, and tells its queries from the others: a drill passes only if
 * each of them has lost its reply.
 */
import type { KindTarget, OtherTarget, RequestKind } from '../../../model/query-gate.ts';
import { countUpTo, maxPerLoop, type QuerySamples } from './hold-targets.ts';

type Request = KindTarget | OtherTarget;
type Sample = readonly RequestKind[];

export interface ReplyTarget {
  readonly request: Request;
  /** `probe`: most probes cause it. `loop`: the server also sends it without a probe. `rare`: it may not come again. */
  readonly role: 'probe' | 'loop' | 'rare';
  /** Recognizes the target in the list of later samples. */
  readonly name: string;
}

/** The queries of the probe come first and in their order, because the number of the others varies between samples. */
export function listReplyTargets({ idle, probes }: QuerySamples): readonly ReplyTarget[] {
  const ofProbe: Request[] = [];
  const ofLoops: Request[] = [];
  const known = new Set(idle);
  for (const kind of new Set(probes.flat())) {
    const countIn = (sample: Sample): number => sample.filter((other) => other === kind).length;
    const usual = findMedian(probes.map(countIn));
    if (usual > 0) known.add(kind);
    const wanted = usual > countIn(idle) ? usual : Math.min(usual, maxPerLoop);
    (idle.includes(kind) ? ofLoops : ofProbe).push(...countUpTo(wanted).map((nth) => ({ kind, nth })));
  }

  // A request whose kind changes each time has only its position among such requests.
  const counts = probes.map((sample) => sample.filter((kind) => !known.has(kind)).length);
  const others: Request[] = countUpTo(Math.max(...counts)).map((nth) => ({ except: [...known], nth }));
  ofProbe.push(...others.slice(0, findMedian(counts)));
  const rare = others.slice(findMedian(counts));

  ofProbe.sort((a, b) => findPosition(a, probes) - findPosition(b, probes));
  return [...ofProbe, ...ofLoops, ...rare].map((request, at) => ({
    request,
    role: ofProbe.includes(request) ? 'probe' : rare.includes(request) ? 'rare' : 'loop',
    name: 'kind' in request ? `${request.kind} ${request.nth}` : `position ${at}`,
  }));
}

/**
 * The first target that is untried. Concurrent queries change their order between samples, so a target is known by its name.
 * But a tried one that is missing from `targets` has probably got a new kind, and so stands for the first of the unknown ones.
 * If `a` was tried, and a new session has turned `a b` into `c d`, the choice is `d`.
 */
export function chooseReplyTarget(
  targets: readonly ReplyTarget[],
  tried: readonly ReplyTarget[],
): ReplyTarget | undefined {
  const triedNames = new Set(tried.map(({ name }) => name));
  const untried = targets.filter(({ name }) => !triedNames.has(name));
  const renamed = tried.length - (targets.length - untried.length);
  return untried[renamed];
}

/**
 * A kind can be stable for a second and then change, as with a binary timestamp in the query. Of the joined samples, at most
 * half have such a kind, so its request becomes a target by position.
 */
export function joinSamples(older: QuerySamples, newer: QuerySamples): QuerySamples {
  const length = Math.min(older.probes.length, newer.probes.length);
  return { idle: newer.idle, probes: [...older.probes.slice(-length), ...newer.probes.slice(-length)] };
}

/** How many requests usually come before this one in a probe. */
function findPosition(request: Request, probes: readonly Sample[]): number {
  const matches = (kind: RequestKind): boolean =>
    'kind' in request ? kind === request.kind : !request.except.includes(kind);
  const findIn = (sample: Sample): number | undefined =>
    [...sample.keys()].filter((at) => matches(sample[at]!))[request.nth - 1];
  return findMedian(probes.flatMap((sample) => findIn(sample) ?? []));
}

/** The largest number that more than half of them reach. */
function findMedian(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => b - a)[Math.floor(numbers.length / 2)]!;
}
