import { createNumbers } from './unique.ts';
import type { Workload } from './workload.ts';

/** No key is shared, so the history shows what one user sees of their own writes, whatever other users do. */
export const session: Workload = {
  name: 'session',
  summary: 'each user writes its own key and then reads it; the history shows read-your-writes violations',
  needs: ['get', 'put'],
  model: 'register',
  excluded: ['lost-updates', 'causal-memory'],
  reads: 2 / 3,
  create({ prefix, clients, reads }) {
    const number = createNumbers(clients);
    const readsPerWrite = readsAfterAWrite(reads);
    const readsLeft = Array.from({ length: clients }, () => 0);
    const names = Array.from({ length: clients }, (_, client) => `${prefix}/u${client + 1}`);
    return {
      next(client) {
        const key = names[client]!;
        if (readsLeft[client]! > 0) {
          readsLeft[client]! -= 1;
          return { f: 'read', key, value: null, call: { kind: 'get', key } };
        }
        readsLeft[client] = readsPerWrite;
        const value = `v${number(client)}`;
        return { f: 'write', key, value, call: { kind: 'put', key, value } };
      },
      keys: () => names,
    };
  },
  shown: (answer) => answer,
  inPage: (key, page) => page.get(key) ?? null,
};

/**
 * The number of reads after each write. It is at least 1, and never so large that the key is not written again:
 * otherwise the workload would show nothing.
 */
function readsAfterAWrite(share: number): number {
  return share >= 1 ? 1000 : Math.max(1, Math.round(share / (1 - share)));
}
