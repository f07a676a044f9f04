/**
 * Tens of nodes share a machine, and most objects of a node live briefly, so its young generation is small. With 1 MiB, a
 * busy node spends a tenth of its processor time on garbage collection. An idle node needs as little memory either way.
 */
export const nodeFlags: readonly string[] = ['--max-semi-space-size=4'];
