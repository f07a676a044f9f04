/**
 * Wraps the supervisor's request handlers, so that injected replication lag (`replab lag`) does not disturb other commands.
 *
 * For example, n2 lags by 30 s, and a switchover to n2 would have to wait for that. So the lag is lifted during the change.
 * Commands that make a node catch up also wait for its lag to return, so that the user's next write is late as expected.
 */
import type { Handlers } from '../../control/server.ts';
import type { RunningCluster } from '../cluster.ts';

export function steerLagAround(handlers: Handlers, { faults }: RunningCluster): Handlers {
  const { pacer } = faults;
  const thenAwaitLags = async <T>(change: Promise<T>): Promise<T> => {
    const result = await change;
    await pacer.awaitLags();
    return result;
  };
  // On some engines such a change travels in the replicated log, and would wait for the lag.
  const changing = <T>(what: 'members' | 'settings', change: () => Promise<T>): Promise<T> =>
    pacer.lagging.delaysChanges?.includes(what) === true ? pacer.withoutLag(change) : thenAwaitLags(change());
  return {
    ...handlers,
    promote: (params, call) => pacer.withoutLag(() => handlers.promote(params, call)),
    repair: (params, call) => changing('members', () => handlers.repair(params, call)),
    set: (params, call) => changing('settings', () => handlers.set(params, call)),
    'node-add': (params, call) => changing('members', () => handlers['node-add'](params, call)),
    'node-keys': (params, call) => changing('members', () => handlers['node-keys'](params, call)),
    'node-rm': (params, call) => changing('members', () => handlers['node-rm'](params, call)),
    heal: (params, call) => thenAwaitLags(handlers.heal(params, call)),
    node(params, call) {
      const acted = handlers.node(params, call);
      return ['start', 'restart', 'resume'].includes(params.action) ? thenAwaitLags(acted) : acted;
    },
    async reset(params, call) {
      const result = await handlers.reset(params, call);
      // A reset heals all faults, but the lag of `up --lag` has to return.
      await faults.restoreStanding();
      return result;
    },
  };
}
