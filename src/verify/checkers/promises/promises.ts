/**
 * Says which claims a cluster has promised to a load (a run of many clients), by the rules of its replication mode. The
 * history of a load has the settings of its cluster and clients (`setup`), and at its end the events of the cluster
 * (`happened`). For example, a single leader promises `lost-writes` until an event such as a forced promotion ends that
 * promise.
 */
import type { History } from '../../history/operation.ts';
import type { ClaimName } from '../checkers.ts';
import { leaderlessPromises } from './leaderless/promises.ts';
import { multiLeaderPromises } from './multi-leader/promises.ts';
import type { HappenedEvent, ModePromises, Promised } from './promise.ts';
import { singleLeaderPromises } from './single-leader/promises.ts';

/** By the name of the mode. If a mode has no entry, its loads are checked like histories of other systems. */
const modes: Readonly<Record<string, ModePromises>> = {
  'single-leader': singleLeaderPromises,
  'multi-leader': multiLeaderPromises,
  leaderless: leaderlessPromises,
};

function rulesOf(mode: string): ModePromises | null {
  return Object.hasOwn(modes, mode) ? modes[mode]! : null;
}

/** True for events that can end a promise of the mode. No others need to be recorded. */
export function endsPromises(mode: string, event: HappenedEvent): boolean {
  return rulesOf(mode)?.isEnding(event) ?? false;
}

/** Null: the history does not contain the settings of its cluster, or there are no rules for its mode. */
export function promisesOf({
  header,
  happened,
  operations = [],
}: Pick<History, 'header' | 'happened'> & Partial<Pick<History, 'operations'>>):
  | ((claim: ClaimName) => Promised)
  | null {
  const { setup, nodes = [], model } = header;
  const mode = setup === undefined ? null : rulesOf(setup.mode);
  if (setup === undefined || mode === null) return null;
  const promisedTo = mode.of({
    setup,
    nodes,
    model,
    happened: happened ?? [],
    sessionsStayed: haveSessionsStayed(operations),
  });
  return (claim) => {
    const found = promisedTo(claim);
    const mayHaveEnded = happened === undefined && !mode.permanent.includes(claim);
    if (found.state !== 'promised' || !mayHaveEnded) return found;
    return {
      state: 'unknown',
      why: 'the load did not end by itself, and what happened to the cluster meanwhile is not recorded',
    };
  };
}

/** Whether one node served all operations of each session. */
function haveSessionsStayed(operations: History['operations']): boolean {
  const nodes = new Map<string, string | null>();
  return operations.every(({ session, node, outcome }) => {
    if (outcome === 'fail') return true;
    if (!nodes.has(session)) nodes.set(session, node);
    return nodes.get(session) === node;
  });
}
