import type { ConflictTools } from '../../../replication/multi-leader/data/tools.ts';
import { yjsText } from '../../../replication/multi-leader/data/yjs-text.ts';
import { handlerPathIn } from '../../../replication/multi-leader/settings.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { HandlerProcess } from './handler-process.ts';

let current: HandlerProcess | null = null;

/**
 * Provides the code with which a multi-leader replica resolves conflicts: Yjs for text, and the user's handler, if the options
 * name one. `replab reset` calls this again in the same process, which ends the old handler and reads its file again.
 */
export function loadConflictTools(options: ModeOptions): ConflictTools {
  const path = handlerPathIn(options);
  current?.close();
  const handler = path === null ? null : new HandlerProcess(path);
  current = handler;
  return { text: yjsText, handler: handler && ((versions, key) => handler.resolve(versions, key)) };
}
