import type { EngineAccess } from '../engine-access.ts';
import { openDriverSpeech } from './driver-connection.ts';

export function createServerAccess(): EngineAccess {
  return { connect: openDriverSpeech };
}
