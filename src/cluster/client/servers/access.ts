import type { EngineAccess } from '../engine-access.ts';
import { openDriverConnection } from './driver-connection.ts';

export function createServerAccess(): EngineAccess {
  return { connect: openDriverConnection };
}
