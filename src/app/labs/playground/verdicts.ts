/**
 * Marks what went wrong for the clients, by the rules of `replab lost`, `conflicts` and `check`. If n1 acknowledges
 * "lamp" and n2 takes over without it, that write is LOST. A read that returns "book" while "lamp" still survives on
 * another node is STALE.
 */
import { comparePositions, formatPosition, type Position } from '../../../replication/log/position.ts';
import { survivalOf } from '../../../replication/log/survival.ts';
import { findStaleReads } from '../../../verify/checkers/staleness/stale-reads.ts';
import type { Operation } from '../../../verify/history/operation.ts';
import { registerValue } from '../../../verify/history/value.ts';
import type { PlayCluster } from './cluster.ts';
import { readConflicts, type Conflict } from './disks.ts';
import type { ClientCall } from './reply.ts';

export type Verdict =
  | { readonly mark: 'LOST' | 'CONFLICT' }
  /** `missed`: the value of the acknowledged write that the read has not seen. */
  | { readonly mark: 'STALE'; readonly missed: string };

/** By the index of the step. */
export type Verdicts = ReadonlyMap<number, Verdict>;

/** The conflicts that the leaders have found. A conflict comes once for each leader that knows it. */
export function listConflicts({ mode, world }: PlayCluster): readonly Conflict[] {
  if (mode.name !== 'multi-leader') return [];
  return [...world.nodes.values()].flatMap(({ store }) => readConflicts(store));
}

export function judgeCalls(cluster: PlayCluster, calls: readonly ClientCall[]): Verdicts {
  const verdicts = new Map<number, Verdict>();
  const conflicting = listConflicts(cluster).flatMap(({ versions }) => versions);
  for (const { step, command, outcome, values } of calls) {
    if (outcome?.type !== 'ok') continue;
    const verdict =
      command.kind === 'put' ? judgeWrite(cluster, outcome.at, conflicting) : judgeSiblings(values);
    if (verdict !== null) verdicts.set(step, verdict);
  }

  const isLost = ({ id }: Operation): boolean => verdicts.get(id)?.mark === 'LOST';
  const header = { siblings: cluster.mode.hasSiblings(cluster.world.options.modeOptions) };
  const stale = findStaleReads({ header, operations: calls.map(toOperation), keyed: false }, isLost) ?? [];
  for (const { read, missed } of stale)
    if (!isLost(missed)) verdicts.set(read.id, { mark: 'STALE', missed: missed.input as string });
  return verdicts;
}

function judgeSiblings(values: readonly string[]): Verdict | null {
  return values.length > 1 ? { mark: 'CONFLICT' } : null;
}

function judgeWrite(
  { mode, world }: PlayCluster,
  at: Position,
  conflicting: Conflict['versions'],
): Verdict | null {
  if (mode.name === 'single-leader') {
    // As for `replab lost`, the disks of nodes that are down count too.
    const logs = [...world.nodes.values()].map(({ store: { log } }) => ({
      epochs: log.epochs(),
      last: log.last(),
    }));
    const furthest = logs.toSorted((a, b) => comparePositions(b.last, a.last)).slice(0, 1);
    return survivalOf(at, furthest, true) === 'lost' ? { mark: 'LOST' } : null;
  }

  const own = conflicting.filter((version) => version.at === formatPosition(at));
  if (own.some(({ lost }) => lost)) return { mark: 'LOST' };
  return own.length === 0 ? null : { mark: 'CONFLICT' };
}

function toOperation(call: ClientCall): Operation {
  const { step, command, node, outcome, values, invoked, completed } = call;
  const isRead = command.kind === 'get';
  const isOk = outcome?.type === 'ok';
  const result = isOk ? 'ok' : outcome?.type === 'refused' ? 'fail' : 'info';
  return {
    id: step,
    line: step,
    process: step,
    session: String(step),
    f: isRead ? 'read' : 'write',
    key: command.key,
    input: command.value,
    output: isRead && isOk ? registerValue(values) : command.value,
    outcome: result,
    start: invoked,
    end: result === 'info' ? Infinity : completed!,
    startMs: null,
    endMs: null,
    node,
    final: false,
  };
}
