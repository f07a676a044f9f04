import { createRotation } from './rotation.ts';
import { createNumbers, forkClients } from './unique.ts';
import type { Workload } from './workload.ts';

/** The most elements in one set. It is small, because each read returns all of them. */
const setMax = 128;

/**
 * Each element is a key of its own, such as `s0/7`. So adding one is a blind write: its unknown outcome affects no
 * other element, and only the cluster can lose it. A read of a set is one scan, at one position of the log.
 */
export const set: Workload = {
  name: 'set',
  summary: 'clients add elements to sets, one key per element; the history shows which elements are lost',
  needs: ['scan', 'put'],
  model: 'set',
  excluded: ['linearizable', 'sequential'],
  reads: 0.2,
  create({ prefix, keys, clients, reads, rng }) {
    const number = createNumbers(clients);
    const clientRngs = forkClients(rng, clients);
    const sets = createRotation((i) => `${prefix}/s${i}`, keys, setMax);
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const slot = clientRng.below(keys);
        if (clientRng.chance(reads)) {
          const key = sets.at(slot);
          return { f: 'read', key, value: null, call: { kind: 'scan', prefix: `${key}/`, limit: setMax } };
        }
        const key = sets.put(slot);
        const element = number(client);
        return { f: 'add', key, value: element, call: { kind: 'put', key: `${key}/${element}`, value: '1' } };
      },
      keys: () => sets.all(),
    };
  },
  shown: (answer) => (answer as readonly string[]).map(elementIn),
  inPage: (key, page) => [...page.keys()].filter((name) => name.startsWith(`${key}/`)).map(elementIn),
};

function elementIn(key: string): number {
  return Number(key.slice(key.lastIndexOf('/') + 1));
}
