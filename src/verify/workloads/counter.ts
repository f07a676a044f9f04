import { forkClients } from './unique.ts';
import type { Answer, Workload } from './workload.ts';

export const counter: Workload = {
  name: 'counter',
  summary: 'clients add to shared counters; the history shows whether every addition counts',
  needs: ['get', 'incr'],
  model: 'counter',
  excluded: ['linearizable', 'sequential'],
  reads: 0.5,
  create({ prefix, keys, clients, reads, rng }) {
    const clientRngs = forkClients(rng, clients);
    const names = Array.from({ length: keys }, (_, i) => `${prefix}/c${i}`);
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const key = clientRng.pick(names);
        if (clientRng.chance(reads)) return { f: 'read', key, value: null, call: { kind: 'get', key } };
        const by = clientRng.between(1, 5);
        return { f: 'incr', key, value: by, call: { kind: 'incr', key, by } };
      },
      keys: () => names,
    };
  },
  shown: sumOf,
  inPage: (key, page) => sumOf(page.get(key) ?? null),
};

/** A counter without additions does not exist as a key, and counts as 0. */
function sumOf(answer: Answer): number {
  return answer === null ? 0 : Number(answer);
}
