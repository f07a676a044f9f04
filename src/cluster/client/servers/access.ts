import type { EngineAccess } from '../engine-access.ts';
import { openDriverSpeech } from './driver-speech.ts';

export function createServerAccess(): EngineAccess {
  return { connect: openDriverSpeech };
}
