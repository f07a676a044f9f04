/**
 * Errors of `node add` and `node rm`, and of logs that a snapshot has replaced.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import {
  because,
  c,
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
  'replicas-needed': defineError<'region'>(
    refused,
    (f) => `The cluster would have too few nodes without ${f.node}.`,
    (f) => detail(f, 'Each replica of a key needs a node of its own.'),
    (f) =>
      `Add another node first: \`replab node${c(f)} add${typeof f.region === 'string' ? ` --region ${f.region}` : ''}\`.`,
  ),
  'keys-not-moved': defineError<CauseFact | 'awaited' | 'asker'>(
    timeout,
    (f) => `${f.node} was added, but has not got its keys.`,
    (f) => `${detail(f, 'A node that has them does not answer.')} ${because(f, '')}`.trim(),
    (f) => `Let it go on: ${afterRemedy(f, `\`replab wait${c(f)} moved\``)}.`,
    false,
  ),
  'keys-moving': defineError(
    refused,
    'Keys are moving to other nodes.',
    'A repair would interrupt their copies.',
    (f) => `Wait for the end: \`replab wait${c(f)} moved\`.`,
  ),
  'too-many-nodes': defineError(
    refused,
    'The cluster cannot take another node.',
    (f) => detail(f, 'It has reached its largest size.'),
    'Use the nodes that it has, or start another cluster.',
  ),
  'not-joined': defineError<CauseFact | 'awaited'>(
    timeout,
    (f) => `${f.node} was added, but has not caught up.`,
    (f) => because(f, detail(f, 'It receives nothing.')),
    (f) => {
      if (f.remedy && removesNode(f.remedy)) return endCause(f, '');
      const steps = afterRemedy(f, `\`replab wait${c(f)} caught-up ${f.node}\``);
      return `Let it go on: ${steps}. Or remove it: \`replab node${c(f)} rm ${f.node}\`.`;
    },
    false,
  ),
  'last-node': defineError(
    refused,
    (f) => `${f.node} is the last node that has the data.`,
    'A cluster needs at least one.',
    (f) => `Add another node first: \`replab node${c(f)} add\`. Or end the cluster: \`replab down${c(f)}\`.`,
  ),
  'node-needed': defineError<'sync' | 'instead' | 'needsAnyNode'>(
    refused,
    (f) => `The setting sync=${f.sync} needs ${f.node}.`,
    (f) => `Without ${f.node}, no write could be acknowledged.`,
    (f) =>
      `Change the setting first: \`replab set${c(f)} ${f.instead}\`.${f.needsAnyNode === true ? ` Or add another node first: \`replab node${c(f)} add\`.` : ''}`,
  ),
  'too-few-left': defineError<CauseFact | 'awaited' | 'asker' | 'isForcible'>(
    refused,
    (f) => `The cluster cannot do without ${f.node} now.`,
    (f) => `${detail(f, 'Too few other nodes answer.')} ${because(f, '')}`.trim(),
    (f) => {
      const force = ` Or accept the outage: \`replab node${c(f)} rm ${f.node} --force\`.`;
      return `${endCause(f, seeStatus(f))}${f.isForcible ? force : ''}`;
    },
  ),
  'member-absent': defineError<CauseFact | 'awaited'>(
    refused,
    (f) => `Quorum failover cannot begin without ${f.awaited}.`,
    (f) => `A node that misses this change could still take over without votes. ${because(f, '')}`.trim(),
    (f) => endCause(f, seeStatus(f)),
  ),
  'log-trimmed': defineError<'base' | 'state'>(
    refused,
    (f) => `The log of ${f.node} begins after ${f.base}.`,
    'The node has trimmed earlier entries, or has got a snapshot instead of them.',
    'These entries are gone. A larger value of the setting log-keep keeps later ones for longer.',
  ),
};
