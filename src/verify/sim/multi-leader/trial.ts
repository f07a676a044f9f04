import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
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

/**
 * The handler for the custom conflict policy. It is awkward on purpose, because replicas must converge with any handler: it fails
 * for three versions, and its result changes if versions are merged in pairs.
 */
const pickLongest: ConflictHandler = (versions) => {
  if (versions.length === 3) return { error: 'three versions' };
  const [longest] = versions.toSorted((a, b) => b.value.length - a.value.length);
  return { value: `${versions.length} ${longest!.value}` };
};

/** Formats messages for failure reports. Within a region, nodes use the messages of single-leader replication. */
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

/** Plugs multi-leader replication into the simulator: its options, rules (the judge), operator and clients. */
export const multiLeaderTrial: Trial<MultiLeaderStatus> = {
  mode: {
    ...multiLeader,
    create(boot) {
      const tools: ConflictTools = {
        text: yjsText,
        handler: conflictPolicyOf(policyIn(boot.options)).usesHandler === true ? pickLongest : null,
      };
      return runnableModes['multi-leader'].create({ ...boot, tools });
    },
  },
  words: new RegionWords(),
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
