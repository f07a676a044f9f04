import type { ConflictTools } from '../../../replication/multi-leader/data/tools.ts';
import { yjsText } from '../../../replication/multi-leader/data/yjs-text.ts';
import { handlerPathIn } from '../../../replication/multi-leader/settings.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { HandlerProcess } from './handler-process.ts';

let current: HandlerProcess | null = null;

/** A `reset` calls this again in the same process, and so reads the handler's file again. */
export function loadConflictTools(options: ModeOptions): ConflictTools {
  const path = handlerPathIn(options);
  current?.close();
  const own = path === null ? null : new HandlerProcess(path);
  current = own;
  return { text: yjsText, handler: own && ((versions, key) => own.resolve(versions, key)) };
}
