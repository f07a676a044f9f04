import { rowOfPolicy } from '../../../replication/multi-leader/data/policies.ts';
import type { ConflictHandler, ConflictTools } from '../../../replication/multi-leader/data/tools.ts';
import { yjsText } from '../../../replication/multi-leader/data/yjs-text.ts';
import { isForLeader } from '../../../replication/multi-leader/message.ts';
import { multiLeader } from '../../../replication/multi-leader/mode.ts';
import { policyIn } from '../../../replication/multi-leader/settings.ts';
import type { MultiLeaderStatus } from '../../../replication/multi-leader/status.ts';
import type { Message } from '../../../replication/protocol.ts';
import { formatDot } from '../../../replication/causality/version-vector.ts';
import { singleLeaderWords } from '../single-leader/words.ts';
import type { Trial } from '../trial.ts';
import { SimWords } from '../words.ts';
import { RegionClient } from './client.ts';
import { RegionJudge } from './judge.ts';
import { RegionOperator } from './operator.ts';
import { drawRegionOptions } from './options.ts';
import { runnableModes } from '../../../replication/replicas.ts';

/** Neither associative nor total, because convergence must need neither. */
const pickLongest: ConflictHandler = (versions) =>
  versions.length === 3
    ? { error: 'three versions' }
    : {
        value: `${versions.length} ${versions.toSorted((a, b) => b.value.length - a.value.length)[0]!.value}`,
      };

class RegionWords extends SimWords {
  override message(message: Message): string {
    if (!isForLeader(message)) return singleLeaderWords.message(message);
    if (message.class === 'changes')
      return `changes ${message.changes.map(({ version }) => formatDot(version)).join(' ')}`;
    if (message.class === 'have')
      return `have ${message.have.map(([actor, counter]) => formatDot({ actor, counter })).join(' ')}`;
    return message.class === 'state'
      ? `state, part ${message.part + 1} of ${message.parts}`
      : super.message(message);
  }
}

export const multiLeaderTrial: Trial<MultiLeaderStatus> = {
  mode: {
    ...multiLeader,
    create(boot) {
      const tools: ConflictTools = {
        text: yjsText,
        handler: rowOfPolicy(policyIn(boot.options)).usesHandler === true ? pickLongest : null,
      };
      return runnableModes['multi-leader'].create({ ...boot, tools });
    },
  },
  words: new RegionWords(),
  scenarios: [],
  nodeCounts: [1, 2, 2, 3, 3, 3, 3, 4, 4, 5],
  drawOptions: drawRegionOptions,
  describeOptions: () => [],
  fingerprint: (status) => (status === null ? '-' : `${status.totals.digest} ${status.chain}`),
  markOf: (outcome) => (outcome.type === 'refused' ? `refused ${outcome.code}` : null),
  enter(world, options) {
    const operator = new RegionOperator(world);
    return {
      operator,
      judge: new RegionJudge(world, operator),
      createClient: (name, rng) => new RegionClient(name, rng, options),
    };
  },
};
