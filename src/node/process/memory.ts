let last = 0;

/** The resident memory of this process. Reading it needs a file descriptor, so without one it is the last known value. */
export function readMemoryBytes(): number {
  try {
    last = process.memoryUsage.rss();
  } catch {
    // Clients can use up all descriptors, and that must not end the node.
  }
  return last;
}
