import type { Handlers } from '../../control/server.ts';
import type { RunningCluster } from '../cluster.ts';

/** Keeps a lag from delaying the changes of a cluster, and has it in force again when their commands return. */
export function steerLagAround(handlers: Handlers, { faults }: RunningCluster): Handlers {
  const { pacer } = faults;
  const thenAwaitLags = async <T>(change: Promise<T>): Promise<T> => {
    const result = await change;
    await pacer.awaitLags();
    return result;
  };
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
      await faults.restoreStanding();
      return result;
    },
  };
}
