import type { Rng } from '../../lib/rng.ts';

/** Each client draws from its own source, so that the speed of others does not change its operations. */
export function forkClients(rng: Rng, clients: number): readonly Rng[] {
  return Array.from({ length: clients }, (_, client) => rng.fork(`client ${client}`));
}

/**
 * Creates numbers for operations. No two operations share a number, and a client always gets its numbers in the same
 * order.
 */
export function createNumbers(clients: number, first = 0): (client: number) => number {
  const next = Array.from({ length: clients }, (_, client) => first + client);
  return (client) => {
    const number = next[client]!;
    next[client] = number + clients;
    return number;
  };
}
