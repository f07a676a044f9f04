/** Most objects of a node live for a short time only. A small young generation is enough, and keeps memory low. */
export const nodeFlags: readonly string[] = ['--max-semi-space-size=4'];
