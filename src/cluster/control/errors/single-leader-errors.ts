/**
 * Errors of clusters with one leader: about its role, its log and its followers.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import {
  afterRemedy,
  because,
  c,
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
  const promote = `\`replab promote${c(facts)} ${candidate}${inShard(facts)}\``;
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
  behind: defineError<CauseFact | GapFact>(
    refused,
    (f) => `Node ${f.node} is behind ${f.ahead}.`,
    (f) =>
      `The log of ${f.node} ends at ${f.position}, the log of ${f.ahead} at ${f.aheadPosition}: the entries in between would be lost.`,
    (f) => {
      const lead = (node: typeof f.node): string => `\`replab promote${c(f)} ${node}${inShard(f)}\``;
      // The node gets the missing entries only from a leader.
      const wait = `\`replab wait${c(f)} caught-up ${f.node}${inShard(f)}\``;
      const steps = afterRemedy(f, lead(f.ahead), wait, lead(f.node));
      return `Promote ${f.ahead}: ${lead(f.ahead)}. Or let ${f.node} catch up first: ${steps}. Or lose those entries: \`replab promote${c(f)} ${f.node}${inShard(f)} --force\`.`;
    },
  ),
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
  >(
    refused,
    (f) => `Node ${f.node} cannot lead before it has caught up.`,
    (f) => `It ${f.phase}. ${because(f, '')}`.trim(),
    (f) => {
      if (!f.writer) return adviseOnLeader(f);
      return `Let it catch up: ${afterRemedy(f, `\`replab wait${c(f)} caught-up ${f.node}\``)}.`;
    },
  ),
  'no-majority': defineError<CauseFact | 'countsVotes' | 'voters' | 'needed'>(
    refused,
    (f) => `Node ${f.node} cannot get the votes of a majority.`,
    (f) => {
      // The cause may already count the votes.
      if (f.countsVotes === true) return because(f, '');
      const votes =
        f.voters === ''
          ? 'its disk may not vote before it has caught up'
          : `only ${f.voters} can vote for it`;
      return `${f.node} needs ${f.needed} votes, but ${votes}. ${because(f, '')}`.trim();
    },
    (f) => {
      const force = `\`replab promote${c(f)} ${f.node}${inShard(f)} --force\``;
      const isForced = !f.remedy || f.remedy.flags['force'] === true;
      return isForced ? `Skip the votes, which may lose writes: ${force}.` : endCause(f, '');
    },
  ),
  'no-data': defineError<'absent'>(
    refused,
    'No node that answers has the data.',
    'These nodes are empty or still joining. As the leader, one of them would make the others discard their writes.',
    (f) => `Bring the other nodes back: \`replab restart${c(f)} ${f.absent}\`.`,
  ),
  'has-subset': defineError<'publish' | 'writer'>(
    refused,
    (f) => (f.node ? `Node ${f.node} cannot lead.` : 'No follower can lead.'),
    (f) =>
      `Followers have only the published tables and columns (${f.publish}), so the other data would be lost.`,
    (f) =>
      `Only ${f.writer} can lead; if it is down, start it: \`replab start${c(f)} ${f.writer}\`. A failover needs a cluster that publishes all tables.`,
  ),
  'not-skippable': defineError<CauseFact>(
    refused,
    (f) => `Node ${f.node} cannot go on by leaving out one entry.`,
    (f) => `It ${f.detail}.`,
    (f) => endCause(f, seeStatus(f)),
  ),
  'no-follower': defineError<CauseFact>(
    refused,
    'No follower can take over.',
    (f) => because(f, 'None of the nodes that answer is a follower that may lead.'),
    (f) => endCause(f, seeStatus(f)),
  ),
  'not-reached': defineError<
    CauseFact | 'position' | 'missing' | 'leader' | 'leaderPosition' | 'isCutOff' | 'isElected'
  >(
    refused,
    (f) => {
      if (f.isCutOff) return `${f.leader} cannot hand over to ${f.node} without the link between them.`;
      if (f.missing === 0) return `${f.leader} did not hand over to ${f.node}.`;
      return `Node ${f.node} does not receive the rest of ${f.leader}'s log.`;
    },
    (f) => {
      const gap = `${f.node} lacks ${entries(f.missing)}: its log ends at ${f.position}, the log of ${f.leader} at ${f.leaderPosition}.`;
      return `${because(f, '')} ${f.missing === 0 ? '' : `${gap} `}${f.leader} stays the leader.`.trim();
    },
    (f) => {
      const force = `\`replab promote${c(f)} ${f.node}${inShard(f)} --force\``;
      const heal = endCause(f, `End all faults: \`replab heal${c(f)}\`.`);
      if (f.isElected)
        return `${heal} Or let a majority elect a leader of its choice: \`replab failover${c(f)}\`.`;
      if (f.isCutOff)
        return `${heal} Or make two leaders, and lose the writes that only ${f.leader} has: ${force}.`;
      return `${heal} Or ${f.missing === 0 ? 'do not wait for the leader' : 'lose those entries'}: ${force}.`;
    },
  ),
  'leader-lost': defineError<'position' | 'leader' | 'missing' | 'leaderPosition'>(
    refused,
    (f) => `${f.leader} stopped answering before ${f.node} had all of its log.`,
    (f) =>
      `${f.node} lacks ${entries(f.missing)}: its log ends at ${f.position}, the log of ${f.leader} ended at ${f.leaderPosition}.`,
    (f) =>
      `Bring ${f.leader} back: \`replab restart${c(f)} ${f.leader}\`. Or lose those entries: \`replab promote${c(f)} ${f.node}${inShard(f)} --force\`.`,
  ),
  'not-taken-over': defineError<CauseFact | 'leader'>(
    refused,
    (f) => (f.node ? `Node ${f.node} did not become the leader.` : 'No other node became the leader.'),
    (f) =>
      `${because(f, detail(f, 'It stopped answering during the handover.'))} ${f.leader ? `${f.leader} is the leader, and nothing is lost.` : 'There is no leader now.'}`,
    (f) => endCause(f, seeStatus(f)),
  ),
  'not-leader': defineError<'writer' | 'reads'>(
    refused,
    (f) => `${f.node ?? 'This node'} does not accept ${refusedKind(f)}.`,
    (f) => `It is a follower${f.writer ? `; the leader is ${f.writer}` : ''}.`,
    leaveOutAt,
  ),
  'leader-unknown': defineError<CauseFact | RequestFact | LeaderFact>(
    refused,
    (f) => `${f.node} does not accept ${refusedKind(f)}, and knows no leader.`,
    (f) =>
      f.writer
        ? `The leader is ${f.writer}, but ${f.node} hears nothing from it${f.because ? `: ${f.because}` : ''}.`
        : because(f, 'None of the nodes that answer is a leader.'),
    (f) => {
      if (!f.writer) return adviseOnLeader(f);
      return `${leaveOutAt(f)}${f.remedy ? ` ${endCause(f, '')}` : ''}`;
    },
  ),
  'no-leader': defineError<CauseFact | RequestFact | LeaderFact>(
    refused,
    (f) => {
      if (f.isRefusing) return `The leader, ${f.writer}, refuses writes.`;
      if (typeof f.writer === 'string' && f.because) return `Clients cannot reach the leader, ${f.writer}.`;
      return typeof f.shard === 'number' ? `Shard ${f.shard} has no leader.` : 'There is no leader.';
    },
    (f) => because(f, 'None of the nodes that answer is a leader, and no node takes over by itself.'),
    (f) => `${adviseOnLeader(f)}${readElsewhere(f)}`,
  ),
  fenced: defineError<'writer' | 'reads'>(
    refused,
    (f) => `${f.node ?? 'This node'} no longer accepts ${refusedKind(f)}.`,
    'It stepped down, because it learned of a newer leader or because no majority answered it.',
    leaveOutAt,
  ),
  'stale-leader': defineError<'writer' | 'reads'>(
    refused,
    (f) => `${f.node ?? 'This node'} leads an old epoch.`,
    'This session has seen a newer epoch, which another node leads.',
    leaveOutAt,
  ),
  'no-quorum': defineError<CauseFact | 'writer' | 'reads'>(
    refused,
    (f) =>
      `${f.node ?? 'The leader'} ${lacksReplicas(f) ? 'refuses writes' : 'cannot confirm that it still leads'}.`,
    (f) =>
      lacksReplicas(f)
        ? `Fewer followers answer it than the setting min-replicas asks for, or it is handing over. ${because(f, '')}`.trim()
        : `Too few followers answer it${f.because ? `: ${f.because}` : ''}. ${f.writer ? `${f.writer} has` : 'Another node may have'} replaced it.`,
    (f) => (f.writer ? leaveOutAt(f) : endCause(f, seeStatus(f))),
  ),
  copying: defineError<CauseFact | 'database'>(
    refused,
    (f) => `${f.node ?? 'This node'} ${f.database ? 'cannot be read yet' : 'has no data yet'}.`,
    (f) =>
      `${f.database ? 'It has no position in the log, because it is new or has lost it in a restart. It needs' : 'Its disk is new, and it serves no reads until it has'} a complete copy from the leader${f.because ? `; ${f.because}` : ''}.`,
    (f) => `Let it finish the copy: ${afterRemedy(f, `\`replab wait${c(f)} caught-up\``)}.`,
  ),
  rewinding: defineError<CauseFact | 'keptChanging'>(
    refused,
    (f) => `${f.node ?? 'This node'} cannot be read yet.`,
    (f) =>
      `It may have entries that the leader lacks, and must discard them before it serves reads${f.because ? `; ${f.because}` : ''}.`,
    (f) => `Read from the leader, without \`--read\`.${f.remedy ? ` ${endCause(f, '')}` : ''}`,
  ),
  'stepped-down': defineError<CauseFact | 'sql' | 'key' | 'context'>(
    unknown,
    'The leader stepped down before the write was acknowledged.',
    'It learned of a newer leader, or no majority answered it. The next leader may or may not have the write.',
    adviseCheckFirst,
  ),
  'not-sent': defineError<CauseFact | RequestFact | 'within'>(
    refused,
    (f) => {
      if (!f.node) return `No leader was found within ${f.within}.`;
      if (f.program) return `${f.node} did not let the client in within ${f.within}.`;
      return `The time (${f.within}) was up before the request went to ${f.node}.`;
    },
    (f) => {
      if (!f.node) return because(f, 'replab searched for it until the time was up, and sent nothing.');
      return because(
        f,
        f.program ? 'The login did not end, so replab sent nothing.' : 'replab sent nothing.',
      );
    },
    (f) => endCause(f, 'Give it more time: `--timeout 30s`.'),
  ),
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
