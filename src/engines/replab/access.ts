import type { EngineAccess } from '../../cluster/client/engine-access.ts';
import { openNodeSpeech } from './connection.ts';

export const replabAccess: EngineAccess = {
  connect: (_cluster, { address }) => openNodeSpeech(address),
};
