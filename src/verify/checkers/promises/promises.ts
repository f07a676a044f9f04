import type { History } from '../../history/operation.ts';
import type { ClaimName } from '../checkers.ts';
import { leaderlessPromises } from './leaderless/promises.ts';
import { multiLeaderPromises } from './multi-leader/promises.ts';
import type { HappenedEvent, ModePromises, Promised } from './promise.ts';
import { singleLeaderPromises } from './single-leader/promises.ts';

/** By the name of the mode. Without a row, loads are checked like histories of other systems. */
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
    return found.state === 'promised' && happened === undefined && !mode.permanent.includes(claim)
      ? {
          state: 'unknown',
          why: 'the load did not end by itself, and what happened to the cluster meanwhile is not recorded',
        }
      : found;
  };
}

function haveSessionsStayed(operations: History['operations']): boolean {
  const nodes = new Map<string, string | null>();
  return operations.every(({ session, node, outcome }) => {
    if (outcome === 'fail') return true;
    if (!nodes.has(session)) nodes.set(session, node);
    return nodes.get(session) === node;
  });
}
