import type { OpenOptions } from '../../../cluster/client/cluster-connection.ts';
import type { Context } from '../command.ts';

/**
 * The options with which a command opens its cluster. `--timeout` limits the wait for a supervisor that does not
 * answer.
 */
export function opening({ cluster, root, signal, timeoutMs, progress }: Context): OpenOptions {
  return { name: cluster, root, signal, withinMs: timeoutMs, progress };
}
