/**
 * Marks what went wrong for the clients, by the rules of `replab lost`, `conflicts` and `check`. If n1 acknowledges
 * "lamp" and n2 takes over without it, that write is LOST. A read that returns "book" while "lamp" still survives on
 * another node is STALE.
 */
import { comparePositions, formatPosition } from '../../replication/log/position.ts';
import { survivalOf } from '../../replication/log/survival.ts';
import { findStaleReads } from '../../verify/checkers/staleness/stale-reads.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { registerValue } from '../../verify/history/value.ts';
import type { PlayCluster } from './cluster.ts';
import { readConflicts, type Conflict } from './disks.ts';
import type { ClientCall } from './reply.ts';

export interface Verdict {
  readonly mark: 'LOST' | 'STALE' | 'CONFLICT';
  /** The reason, as a clause. */
  readonly why: string;
}

/** By the index of the step. */
export type Verdicts = ReadonlyMap<number, Verdict>;

export class Judge {
  readonly #cluster: PlayCluster;
  /** The steps whose writes a failover has lost. */
  readonly #lostInFailover = new Set<number>();

  constructor(cluster: PlayCluster) {
    this.#cluster = cluster;
  }

  /** The conflicts that the leaders have found. A conflict comes once for each leader that knows it. */
  listConflicts(): readonly Conflict[] {
    const { mode, world } = this.#cluster;
    if (mode.name !== 'multi-leader') return [];
    return [...world.nodes.values()].flatMap(({ store }) => readConflicts(store));
  }

  judge(calls: readonly ClientCall[]): Verdicts {
    const verdicts = new Map<number, Verdict>();
    const conflicts = this.listConflicts().flatMap(({ versions }) => versions);
    for (const call of calls) {
      const verdict = this.#judgeWrite(call, conflicts);
      if (verdict !== null) verdicts.set(call.step, verdict);
    }

    const isLost = ({ id }: Operation): boolean => verdicts.get(id)?.mark === 'LOST';
    const { mode, world } = this.#cluster;
    const header = { siblings: mode.hasSiblings(world.options.modeOptions) };
    const stale = findStaleReads({ header, operations: calls.map(toOperation), keyed: false }, isLost) ?? [];
    for (const { read, missed } of stale) {
      if (isLost(missed)) continue;
      verdicts.set(read.id, {
        mark: 'STALE',
        why: `it misses the acknowledged write of "${missed.input as string}"`,
      });
    }
    return verdicts;
  }

  #judgeWrite(
    { step, command, outcome, values }: ClientCall,
    conflicts: Conflict['versions'],
  ): Verdict | null {
    if (command.kind === 'get' && values.length > 1)
      return { mark: 'CONFLICT', why: 'concurrent writes have left siblings' };
    if (command.kind !== 'put' || outcome?.type !== 'ok') return null;

    if (this.#cluster.mode.name === 'single-leader') {
      const nodes = [...this.#cluster.world.nodes.values()];
      const logs = nodes
        .filter(({ state }) => state === 'up')
        .map(({ store: { log } }) => ({ epochs: log.epochs(), last: log.last() }));
      const furthest = logs.toSorted((a, b) => comparePositions(b.last, a.last)).slice(0, 1);
      const survival = survivalOf(outcome.at, furthest, logs.length === nodes.length);
      // While the nodes that know the answer are down, the last verdict stays.
      if (survival === 'lost') this.#lostInFailover.add(step);
      if (survival === 'kept') this.#lostInFailover.delete(step);
      const why = 'it was acknowledged, but the newest leader does not have it';
      return this.#lostInFailover.has(step) ? { mark: 'LOST', why } : null;
    }

    const own = conflicts.filter(({ at }) => at === formatPosition(outcome.at));
    if (own.some(({ lost }) => lost))
      return { mark: 'LOST', why: 'it was acknowledged, but lost a conflict' };
    return own.length === 0 ? null : { mark: 'CONFLICT', why: 'it conflicts with a write at another leader' };
  }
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
