import type { EngineAccess } from '../../cluster/client/engine-access.ts';
import { openNodeSpeech } from './node-speech.ts';

export const replabAccess: EngineAccess = {
  connect: (_cluster, { address }) => openNodeSpeech(address),
};
