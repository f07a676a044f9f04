/** Errors of clusters with one leader: about its role, its log and its followers. */
import {
  afterRemedy,
  because,
  clusterFlag,
  defineError,
  detail,
  endCause,
  remedy,
  seeStatus,
} from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import { adviseCheckFirst } from './node-errors.ts';
import type { DefinitionFacts, CauseFact, RequestFact } from './facts.ts';

const { refused, unknown } = exitCodes;

/** The node that leads, or one that could. */
export type LeaderFact = 'writer' | 'candidate' | 'alternative' | 'isRefusing';
type GapFact = 'position' | 'ahead' | 'aheadPosition';

/** The advice for an operation that was sent to one node only. */
function leaveOutAt({ writer, reads }: DefinitionFacts<'writer' | 'reads'>): string {
  const leads = typeof writer === 'string' ? `, ${writer}` : '';
  if (reads === true) return `Read without \`--at\`: the read then goes to the leader${leads}.`;
  return `Write without \`--at\`: the write then goes to the leader${leads}.`;
}

function adviseOnLeader(facts: DefinitionFacts<LeaderFact | 'remedy'>): string {
  const { candidate, writer } = facts;
  if (typeof writer === 'string' || typeof candidate !== 'string') return endCause(facts, seeStatus(facts));
  if (facts.alternative) return `${endCause(facts, '')} ${facts.alternative}`.trim();
  const promote = `\`replab promote${clusterFlag(facts)} ${candidate}${inShard(facts)}\``;
  if (remedy(facts) === null) return `Make ${candidate} the leader: ${promote}.`;
  return `${endCause(facts, '')} Or make ${candidate} the leader, which loses writes that only the old leader has: ${promote}.`;
}

/** The advice for a read: the value of a follower, which may be old. */
function readElsewhere({ reads, candidate }: DefinitionFacts<'reads' | 'candidate'>): string {
  if (reads !== true || typeof candidate !== 'string') return '';
  return ` Or read the value that ${candidate} has, which may be old: \`--read ${candidate}\`.`;
}

function refusedKind({ reads }: DefinitionFacts<'reads'>): string {
  return reads === true ? 'reads at this read level' : 'writes';
}

/** Redis refuses writes with NOREPLICAS if too few replicas answer. That does not mean that it has lost its leadership. */
function lacksReplicas(facts: DefinitionFacts): boolean {
  return String(facts.detail).includes('NOREPLICAS');
}

function inShard({ shard }: DefinitionFacts): string {
  return typeof shard === 'number' ? ` --shard ${shard}` : '';
}

function entries(missing: string | number | null | undefined): string {
  // A real engine may count in another unit.
  if (typeof missing === 'string') return missing;
  return missing === 1 ? '1 entry' : `${missing} entries`;
}

export const leaderErrors = {
  behind: defineError<CauseFact | GapFact>({
    exit: refused,
    what: (facts) => `Node ${facts.node} is behind ${facts.ahead}.`,
    why: (facts) =>
      `The log of ${facts.node} ends at ${facts.position}, the log of ${facts.ahead} at ${facts.aheadPosition}: the entries in between would be lost.`,
    fix: (facts) => {
      const lead = (node: typeof facts.node): string =>
        `\`replab promote${clusterFlag(facts)} ${node}${inShard(facts)}\``;
      // The node gets the missing entries only from a leader.
      const wait = `\`replab wait${clusterFlag(facts)} caught-up ${facts.node}${inShard(facts)}\``;
      const steps = afterRemedy(facts, lead(facts.ahead), wait, lead(facts.node));
      return `Promote ${facts.ahead}: ${lead(facts.ahead)}. Or let ${facts.node} catch up first: ${steps}. Or lose those entries: \`replab promote${clusterFlag(facts)} ${facts.node}${inShard(facts)} --force\`.`;
    },
  }),
  'still-joining': defineError<
    | CauseFact
    | LeaderFact
    | GapFact
    | 'phase'
    | 'leader'
    | 'leaderPosition'
    | 'missing'
    | 'voters'
    | 'needed'
    | 'countsVotes'
    | 'isCutOff'
    | 'isElected'
  >({
    exit: refused,
    what: (facts) => `Node ${facts.node} cannot lead before it has caught up.`,
    why: (facts) => `It ${facts.phase}. ${because(facts, '')}`.trim(),
    fix: (facts) => {
      if (!facts.writer) return adviseOnLeader(facts);
      return `Let it catch up: ${afterRemedy(facts, `\`replab wait${clusterFlag(facts)} caught-up ${facts.node}\``)}.`;
    },
  }),
  'no-majority': defineError<CauseFact | 'countsVotes' | 'voters' | 'needed'>({
    exit: refused,
    what: (facts) => `Node ${facts.node} cannot get the votes of a majority.`,
    why: (facts) => {
      // The cause may already count the votes.
      if (facts.countsVotes === true) return because(facts, '');
      const votes =
        facts.voters === ''
          ? 'its disk may not vote before it has caught up'
          : `only ${facts.voters} can vote for it`;
      return `${facts.node} needs ${facts.needed} votes, but ${votes}. ${because(facts, '')}`.trim();
    },
    fix: (facts) => {
      const force = `\`replab promote${clusterFlag(facts)} ${facts.node}${inShard(facts)} --force\``;
      const isForced = !facts.remedy || facts.remedy.flags['force'] === true;
      return isForced ? `Skip the votes, which may lose writes: ${force}.` : endCause(facts, '');
    },
  }),
  'no-data': defineError<'absent'>({
    exit: refused,
    what: 'No node that answers has the data.',
    why: 'These nodes are empty or still joining. As the leader, one of them would make the others discard their writes.',
    fix: (facts) => `Bring the other nodes back: \`replab restart${clusterFlag(facts)} ${facts.absent}\`.`,
  }),
  'has-subset': defineError<'publish' | 'writer'>({
    exit: refused,
    what: (facts) => (facts.node ? `Node ${facts.node} cannot lead.` : 'No follower can lead.'),
    why: (facts) =>
      `Followers have only the published tables and columns (${facts.publish}), so the other data would be lost.`,
    fix: (facts) =>
      `Only ${facts.writer} can lead; if it is down, start it: \`replab start${clusterFlag(facts)} ${facts.writer}\`. A failover needs a cluster that publishes all tables.`,
  }),
  'not-skippable': defineError<CauseFact>({
    exit: refused,
    what: (facts) => `Node ${facts.node} cannot go on by leaving out one entry.`,
    why: (facts) => `It ${facts.detail}.`,
    fix: (facts) => endCause(facts, seeStatus(facts)),
  }),
  'no-follower': defineError<CauseFact>({
    exit: refused,
    what: 'No follower can take over.',
    why: (facts) => because(facts, 'None of the nodes that answer is a follower that may lead.'),
    fix: (facts) => endCause(facts, seeStatus(facts)),
  }),
  'not-reached': defineError<
    CauseFact | 'position' | 'missing' | 'leader' | 'leaderPosition' | 'isCutOff' | 'isElected'
  >({
    exit: refused,
    what: (facts) => {
      if (facts.isCutOff)
        return `${facts.leader} cannot hand over to ${facts.node} without the link between them.`;
      if (facts.missing === 0) return `${facts.leader} did not hand over to ${facts.node}.`;
      return `Node ${facts.node} does not receive the rest of ${facts.leader}'s log.`;
    },
    why: (facts) => {
      const gap = `${facts.node} lacks ${entries(facts.missing)}: its log ends at ${facts.position}, the log of ${facts.leader} at ${facts.leaderPosition}.`;
      return `${because(facts, '')} ${facts.missing === 0 ? '' : `${gap} `}${facts.leader} stays the leader.`.trim();
    },
    fix: (facts) => {
      const force = `\`replab promote${clusterFlag(facts)} ${facts.node}${inShard(facts)} --force\``;
      const heal = endCause(facts, `End all faults: \`replab heal${clusterFlag(facts)}\`.`);
      if (facts.isElected)
        return `${heal} Or let a majority elect a leader of its choice: \`replab failover${clusterFlag(facts)}\`.`;
      if (facts.isCutOff)
        return `${heal} Or make two leaders, and lose the writes that only ${facts.leader} has: ${force}.`;
      return `${heal} Or ${facts.missing === 0 ? 'do not wait for the leader' : 'lose those entries'}: ${force}.`;
    },
  }),
  'leader-lost': defineError<'position' | 'leader' | 'missing' | 'leaderPosition'>({
    exit: refused,
    what: (facts) => `${facts.leader} stopped answering before ${facts.node} had all of its log.`,
    why: (facts) =>
      `${facts.node} lacks ${entries(facts.missing)}: its log ends at ${facts.position}, the log of ${facts.leader} ended at ${facts.leaderPosition}.`,
    fix: (facts) =>
      `Bring ${facts.leader} back: \`replab restart${clusterFlag(facts)} ${facts.leader}\`. Or lose those entries: \`replab promote${clusterFlag(facts)} ${facts.node}${inShard(facts)} --force\`.`,
  }),
  'not-taken-over': defineError<CauseFact | 'leader'>({
    exit: refused,
    what: (facts) =>
      facts.node ? `Node ${facts.node} did not become the leader.` : 'No other node became the leader.',
    why: (facts) =>
      `${because(facts, detail(facts, 'It stopped answering during the handover.'))} ${facts.leader ? `${facts.leader} is the leader, and nothing is lost.` : 'There is no leader now.'}`,
    fix: (facts) => endCause(facts, seeStatus(facts)),
  }),
  'not-leader': defineError<'writer' | 'reads'>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} does not accept ${refusedKind(facts)}.`,
    why: (facts) => `It is a follower${facts.writer ? `; the leader is ${facts.writer}` : ''}.`,
    fix: leaveOutAt,
  }),
  'leader-unknown': defineError<CauseFact | RequestFact | LeaderFact>({
    exit: refused,
    what: (facts) => `${facts.node} does not accept ${refusedKind(facts)}, and knows no leader.`,
    why: (facts) =>
      facts.writer
        ? `The leader is ${facts.writer}, but ${facts.node} hears nothing from it${facts.because ? `: ${facts.because}` : ''}.`
        : because(facts, 'None of the nodes that answer is a leader.'),
    fix: (facts) => {
      if (!facts.writer) return adviseOnLeader(facts);
      return `${leaveOutAt(facts)}${facts.remedy ? ` ${endCause(facts, '')}` : ''}`;
    },
  }),
  'no-leader': defineError<CauseFact | RequestFact | LeaderFact>({
    exit: refused,
    what: (facts) => {
      if (facts.isRefusing) return `The leader, ${facts.writer}, refuses writes.`;
      if (typeof facts.writer === 'string' && facts.because)
        return `Clients cannot reach the leader, ${facts.writer}.`;
      return typeof facts.shard === 'number' ? `Shard ${facts.shard} has no leader.` : 'There is no leader.';
    },
    why: (facts) =>
      because(facts, 'None of the nodes that answer is a leader, and no node takes over by itself.'),
    fix: (facts) => `${adviseOnLeader(facts)}${readElsewhere(facts)}`,
  }),
  fenced: defineError<'writer' | 'reads'>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} no longer accepts ${refusedKind(facts)}.`,
    why: 'It stepped down, because it learned of a newer leader or because no majority answered it.',
    fix: leaveOutAt,
  }),
  'stale-leader': defineError<'writer' | 'reads'>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} leads an old epoch.`,
    why: 'This session has seen a newer epoch, which another node leads.',
    fix: leaveOutAt,
  }),
  'no-quorum': defineError<CauseFact | 'writer' | 'reads'>({
    exit: refused,
    what: (facts) =>
      `${facts.node ?? 'The leader'} ${lacksReplicas(facts) ? 'refuses writes' : 'cannot confirm that it still leads'}.`,
    why: (facts) =>
      lacksReplicas(facts)
        ? `Fewer followers answer it than the setting min-replicas asks for, or it is handing over. ${because(facts, '')}`.trim()
        : `Too few followers answer it${facts.because ? `: ${facts.because}` : ''}. ${facts.writer ? `${facts.writer} has` : 'Another node may have'} replaced it.`,
    fix: (facts) => (facts.writer ? leaveOutAt(facts) : endCause(facts, seeStatus(facts))),
  }),
  copying: defineError<CauseFact | 'database'>({
    exit: refused,
    what: (facts) =>
      `${facts.node ?? 'This node'} ${facts.database ? 'cannot be read yet' : 'has no data yet'}.`,
    why: (facts) =>
      `${facts.database ? 'It has no position in the log, because it is new or has lost it in a restart. It needs' : 'Its disk is new, and it serves no reads until it has'} a complete copy from the leader${facts.because ? `; ${facts.because}` : ''}.`,
    fix: (facts) =>
      `Let it finish the copy: ${afterRemedy(facts, `\`replab wait${clusterFlag(facts)} caught-up\``)}.`,
  }),
  rewinding: defineError<CauseFact | 'keptChanging'>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} cannot be read yet.`,
    why: (facts) =>
      `It may have entries that the leader lacks, and must discard them before it serves reads${facts.because ? `; ${facts.because}` : ''}.`,
    fix: (facts) =>
      `Read from the leader, without \`--read\`.${facts.remedy ? ` ${endCause(facts, '')}` : ''}`,
  }),
  'stepped-down': defineError<CauseFact | 'sql' | 'key' | 'context'>({
    exit: unknown,
    what: 'The leader stepped down before the write was acknowledged.',
    why: 'It learned of a newer leader, or no majority answered it. The next leader may or may not have the write.',
    fix: adviseCheckFirst,
  }),
  'not-sent': defineError<CauseFact | RequestFact | 'within'>({
    exit: refused,
    what: (facts) => {
      if (!facts.node) return `No leader was found within ${facts.within}.`;
      if (facts.program) return `${facts.node} did not let the client in within ${facts.within}.`;
      return `The time (${facts.within}) was up before the request went to ${facts.node}.`;
    },
    why: (facts) => {
      if (!facts.node)
        return because(facts, 'replab searched for it until the time was up, and sent nothing.');
      return because(
        facts,
        facts.program ? 'The login did not end, so replab sent nothing.' : 'replab sent nothing.',
      );
    },
    fix: (facts) => endCause(facts, 'Give it more time: `--timeout 30s`.'),
  }),
};

/** Errors that say that no node leads, or that no leader was reached. */
export const errorsWithoutLeader = [
  'no-leader',
  'leader-unknown',
  'not-sent',
] as const satisfies readonly (keyof typeof leaderErrors)[];

/** Errors of `promote` that `--force` overrides, at the cost of lost writes. */
export const forcibleErrors = [
  'no-majority',
  'behind',
  'not-reached',
  'leader-lost',
] as const satisfies readonly (keyof typeof leaderErrors)[];
