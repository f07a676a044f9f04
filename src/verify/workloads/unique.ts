import type { Rng } from '../../lib/rng.ts';

/** Each client draws from its own source, so that the speed of others does not change its operations. */
export function forkClients(rng: Rng, clients: number): readonly Rng[] {
  return Array.from({ length: clients }, (_, client) => rng.fork(`client ${client}`));
}

/**
 * Creates unique values for writes, so that each read shows which write it saw. With 3 clients, client 0 gets 0, 3, 6,
 * … and client 1 gets 1, 4, 7, …, however fast the others are.
 */
export function createNumbers(clients: number, first = 0): (client: number) => number {
  const next = Array.from({ length: clients }, (_, client) => first + client);
  return (client) => {
    const number = next[client]!;
    next[client] = number + clients;
    return number;
  };
}
