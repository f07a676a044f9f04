import { createNumbers, forkClients } from './unique.ts';
import type { Workload } from './workload.ts';

export const register: Workload = {
  name: 'register',
  summary: 'clients read and overwrite a few shared keys; every value is written only once',
  needs: ['get', 'put'],
  model: 'register',
  excluded: ['lost-updates', 'causal-memory'],
  reads: 0.5,
  create({ prefix, keys, clients, reads, rng }) {
    const number = createNumbers(clients);
    const clientRngs = forkClients(rng, clients);
    const names = Array.from({ length: keys }, (_, i) => `${prefix}/k${i}`);
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const key = clientRng.pick(names);
        if (clientRng.chance(reads)) return { f: 'read', key, value: null, call: { kind: 'get', key } };
        const value = `v${number(client)}`;
        return { f: 'write', key, value, call: { kind: 'put', key, value } };
      },
      keys: () => names,
    };
  },
  shown: (answer) => answer,
  inPage: (key, page) => page.get(key) ?? null,
};
