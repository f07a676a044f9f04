import { createRotation } from './rotation.ts';
import { createNumbers, forkClients } from './unique.ts';
import type { Answer, Workload } from './workload.ts';

/** The most elements in one list. It is small, because each append sends the whole list. */
const listMax = 64;

/**
 * Nodes have no lists. So an append reads the value, adds its element, and writes the result with compare-and-set until
 * that succeeds. A failed try changes nothing, and the successful one is atomic at the leader, so the history has one
 * append.
 */
export const append: Workload = {
  name: 'append',
  summary: 'clients append to shared lists; each append reads the list and writes it with compare-and-set',
  needs: ['get', 'cas'],
  model: 'list',
  excluded: ['sequential', 'lost-updates'],
  reads: 0.5,
  create({ prefix, keys, clients, reads, rng }) {
    const number = createNumbers(clients);
    const clientRngs = forkClients(rng, clients);
    const lists = createRotation((i) => `${prefix}/a${i}`, keys, listMax);
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const slot = clientRng.below(keys);
        if (clientRng.chance(reads)) {
          const key = lists.at(slot);
          return { f: 'read', key, value: null, call: { kind: 'get', key } };
        }
        const key = lists.put(slot);
        const element = number(client);
        return { f: 'append', key, value: element, call: { kind: 'append', key, element: String(element) } };
      },
      keys: () => lists.all(),
    };
  },
  shown: elementsOf,
  inPage: (key, page) => elementsOf(page.get(key) ?? null),
};

function elementsOf(answer: Answer): readonly number[] | null {
  return typeof answer === 'string' ? answer.split(' ').map(Number) : null;
}
