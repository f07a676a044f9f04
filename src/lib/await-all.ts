/** Unlike `Promise.all`, this throws only when all have ended, so that no work outlives its caller. */
export async function awaitAll<T>(work: readonly Promise<T>[]): Promise<readonly T[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}
