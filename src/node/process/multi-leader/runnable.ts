import type { RunnableMode } from '../../../replication/mode.ts';
import { runnableMultiLeader } from '../../../replication/multi-leader/runnable.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { loadConflictTools } from './tools.ts';

/**
 * The multi-leader mode, whose replicas get what they cannot load themselves: the CRDT for text, and the user's conflict handler.
 */
export function withConflictTools(options: ModeOptions): RunnableMode {
  const tools = loadConflictTools(options);
  return { ...runnableMultiLeader, create: (boot) => runnableMultiLeader.create({ ...boot, tools }) };
}
