import type { RecordedHistory, Recording } from '../../cluster/recording/recording.ts';
import type { ModePage, PlacedWrite } from '../../replication/status/mode-page.ts';
import type { CheckedClaim } from '../../verify/checkers/check-report.ts';
import { upheavals } from '../../verify/checkers/losses/write-outcomes.ts';

type RecordingPart = Pick<Recording, 'events' | 'snapshots'>;

/** The outcomes of the acknowledged writes of a history, by the lines of their invocations. */
export interface WriteLosses {
  /** The writes that are gone, each with the reason. */
  readonly losses: ReadonlyMap<number, string>;
  /** The writes that a new leader may lack. */
  readonly doubtful: ReadonlySet<number>;
  /** True if no other write can be lost. */
  readonly knowsAllLosses: boolean;
}

/** The part of a recording between the resets around a history. */
export function findIncarnationOf(
  { history, beganMs }: RecordedHistory,
  { events, snapshots }: RecordingPart,
): RecordingPart {
  const firstMs = beganMs + (history.operations.find(({ outcome }) => outcome === 'ok')?.endMs ?? 0);
  const resets = events.filter(({ name }) => name === 'reset').map(({ tMs }) => tMs);
  const fromMs = resets.findLast((tMs) => tMs <= firstMs) ?? -Infinity;
  const toMs = resets.find((tMs) => tMs > firstMs) ?? Infinity;
  const isInside = ({ tMs }: { readonly tMs: number }): boolean => tMs >= fromMs && tMs < toMs;
  return { events: events.filter(isInside), snapshots: snapshots.filter(isInside) };
}

/** Joins the findings of the check with those of the mode. `isWhole`: the check had all keys. */
export function findWriteLosses(
  { history, beganMs }: RecordedHistory,
  incarnation: RecordingPart,
  mode: ModePage,
  { claims, isWhole }: { readonly claims: readonly CheckedClaim[]; readonly isWhole: boolean },
): WriteLosses {
  const losses = new Map(
    claims.flatMap(({ lost }) => lost ?? []).map(({ line }) => [line, 'gone at the end of the load']),
  );
  const acknowledged = history.operations.filter(({ f, outcome }) => f !== 'read' && outcome === 'ok');
  const writes = acknowledged.flatMap(
    ({ f, at, floor, line, startMs, endMs }): (PlacedWrite & { line: number })[] =>
      at === undefined
        ? []
        : [{ f, at, floor, line, startMs: beganMs + (startMs ?? 0), endMs: beganMs + (endMs ?? 0) }],
  );
  const find = mode.createLossFinder?.({ ...incarnation, writes });
  const doubtful = new Set<number>();
  let decided = 0;
  for (const write of writes) {
    const found = find?.(write);
    if (found?.outcome === 'lost') losses.set(write.line, found.how);
    if (found?.outcome === 'kept' || losses.has(write.line)) decided += 1;
    else if (found?.outcome === 'doubtful') doubtful.add(write.line);
  }
  const endMs = beganMs + (history.operations.at(-1)?.startMs ?? 0);
  const isOutdated = incarnation.events.some(({ name, tMs }) => tMs > endMs && upheavals.has(name));
  const knowsAllLosses =
    (decided > 0 && decided === acknowledged.length) || (isWhole && !isOutdated && seesAllLosses(claims));
  return { losses, doubtful: knowsAllLosses ? new Set() : doubtful, knowsAllLosses };
}

function seesAllLosses(claims: readonly CheckedClaim[]): boolean {
  const { verdict = 'unknown', figures } = claims.find(({ name }) => name === 'lost-writes') ?? {};
  return verdict !== 'unknown' && ['undecided', 'neverRead', 'overwritten'].every((name) => !figures?.[name]);
}
