/** Errors of `node add` and `node rm`, and of logs that a snapshot has replaced. */
import {
  because,
  clusterFlag,
  defineError,
  detail,
  endCause,
  afterRemedy,
  removesNode,
  seeStatus,
} from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact } from './facts.ts';

const { refused, timeout } = exitCodes;

export const memberErrors = {
  'replicas-needed': defineError<'region'>({
    exit: refused,
    what: (facts) => `The cluster would have too few nodes without ${facts.node}.`,
    why: (facts) => detail(facts, 'Each replica of a key needs a node of its own.'),
    fix: (facts) =>
      `Add another node first: \`replab node${clusterFlag(facts)} add${typeof facts.region === 'string' ? ` --region ${facts.region}` : ''}\`.`,
  }),
  'keys-not-moved': defineError<CauseFact | 'awaited' | 'asker'>({
    exit: timeout,
    what: (facts) => `${facts.node} was added, but has not got its keys.`,
    why: (facts) => `${detail(facts, 'A node that has them does not answer.')} ${because(facts, '')}`.trim(),
    fix: (facts) => `Let it go on: ${afterRemedy(facts, `\`replab wait${clusterFlag(facts)} moved\``)}.`,
    definite: false,
  }),
  'keys-moving': defineError({
    exit: refused,
    what: 'Keys are moving to other nodes.',
    why: 'A repair would interrupt their copies.',
    fix: (facts) => `Wait for the end: \`replab wait${clusterFlag(facts)} moved\`.`,
  }),
  'too-many-nodes': defineError({
    exit: refused,
    what: 'The cluster cannot take another node.',
    why: (facts) => detail(facts, 'It has reached its largest size.'),
    fix: 'Use the nodes that it has, or start another cluster.',
  }),
  'not-joined': defineError<CauseFact | 'awaited'>({
    exit: timeout,
    what: (facts) => `${facts.node} was added, but has not caught up.`,
    why: (facts) => because(facts, detail(facts, 'It receives nothing.')),
    fix: (facts) => {
      if (facts.remedy && removesNode(facts.remedy)) return endCause(facts, '');
      const steps = afterRemedy(facts, `\`replab wait${clusterFlag(facts)} caught-up ${facts.node}\``);
      return `Let it go on: ${steps}. Or remove it: \`replab node${clusterFlag(facts)} rm ${facts.node}\`.`;
    },
    definite: false,
  }),
  'last-node': defineError({
    exit: refused,
    what: (facts) => `${facts.node} is the last node that has the data.`,
    why: 'A cluster needs at least one.',
    fix: (facts) =>
      `Add another node first: \`replab node${clusterFlag(facts)} add\`. Or end the cluster: \`replab down${clusterFlag(facts)}\`.`,
  }),
  'node-needed': defineError<'sync' | 'instead' | 'needsAnyNode'>({
    exit: refused,
    what: (facts) => `The setting sync=${facts.sync} needs ${facts.node}.`,
    why: (facts) => `Without ${facts.node}, no write could be acknowledged.`,
    fix: (facts) =>
      `Change the setting first: \`replab set${clusterFlag(facts)} ${facts.instead}\`.${facts.needsAnyNode === true ? ` Or add another node first: \`replab node${clusterFlag(facts)} add\`.` : ''}`,
  }),
  'too-few-left': defineError<CauseFact | 'awaited' | 'asker' | 'isForcible'>({
    exit: refused,
    what: (facts) => `The cluster cannot do without ${facts.node} now.`,
    why: (facts) => `${detail(facts, 'Too few other nodes answer.')} ${because(facts, '')}`.trim(),
    fix: (facts) => {
      const force = ` Or accept the outage: \`replab node${clusterFlag(facts)} rm ${facts.node} --force\`.`;
      return `${endCause(facts, seeStatus(facts))}${facts.isForcible ? force : ''}`;
    },
  }),
  'member-absent': defineError<CauseFact | 'awaited'>({
    exit: refused,
    what: (facts) => `Quorum failover cannot begin without ${facts.awaited}.`,
    why: (facts) =>
      `A node that misses this change could still take over without votes. ${because(facts, '')}`.trim(),
    fix: (facts) => endCause(facts, seeStatus(facts)),
  }),
  'log-trimmed': defineError<'base' | 'state'>({
    exit: refused,
    what: (facts) => `The log of ${facts.node} begins after ${facts.base}.`,
    why: 'The node has trimmed earlier entries, or has got a snapshot instead of them.',
    fix: 'These entries are gone. A larger value of the setting log-keep keeps later ones for longer.',
  }),
};
