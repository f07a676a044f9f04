import type { RunnableMode } from '../../../replication/mode.ts';
import { runnableMultiLeader } from '../../../replication/multi-leader/runnable.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { loadConflictTools } from './tools.ts';

export function withConflictTools(options: ModeOptions): RunnableMode {
  const tools = loadConflictTools(options);
  return { ...runnableMultiLeader, create: (boot) => runnableMultiLeader.create({ ...boot, tools }) };
}
