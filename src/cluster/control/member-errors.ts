import { because, c, detail, endCause, remedy, row, seeStatus, type ErrorRow } from './error-row.ts';
import { exitCodes } from './exit-codes.ts';

const { refused, timeout } = exitCodes;

/** Errors of `node add` and `node rm`, and of logs that a snapshot has replaced. */
export const memberErrors = {
  'nodes-fixed': row(
    refused,
    (f) => `The mode ${f.mode} cannot add or remove nodes yet.`,
    'Its nodes cannot move keys to other nodes.',
    (f) =>
      `Start another cluster with the size that you need: \`replab up -c resized --mode ${f.mode} --nodes ${f.wanted}\`.`,
  ),
  'too-many-nodes': row(
    refused,
    'The cluster cannot take another node.',
    (f) => detail(f, 'It has reached its largest size.'),
    'Use the nodes that it has, or start another cluster.',
  ),
  'not-joined': row(
    timeout,
    (f) => `${f.node} was added, but has not caught up.`,
    (f) => because(f, detail(f, 'It receives nothing.')),
    (f) => {
      const steps = [remedy(f), `\`replab wait${c(f)} caught-up ${f.node}\``].filter((step) => step !== null);
      return `Let it go on: ${steps.join(', then ')}. Or remove it: \`replab node${c(f)} rm ${f.node}\`.`;
    },
    false,
  ),
  'last-node': row(
    refused,
    (f) => `${f.node} is the last node that has the data.`,
    'A cluster needs at least one.',
    (f) => `Add another node first: \`replab node${c(f)} add\`. Or end the cluster: \`replab down${c(f)}\`.`,
  ),
  'node-needed': row(
    refused,
    (f) => `The setting sync=${f.sync} needs ${f.node}.`,
    (f) => `Without ${f.node}, no write could be acknowledged.`,
    (f) =>
      `Change the setting first: \`replab set${c(f)} ${f.instead}\`.${f.needsAnyNode === true ? ` Or add another node first: \`replab node${c(f)} add\`.` : ''}`,
  ),
  'too-few-left': row(
    refused,
    (f) => `The cluster cannot do without ${f.node} now.`,
    (f) => `${detail(f, 'Too few other nodes answer.')} ${because(f, '')}`.trim(),
    (f) => endCause(f, seeStatus(f)),
  ),
  'member-absent': row(
    refused,
    (f) => `Quorum failover cannot begin without ${f.awaited}.`,
    (f) => `A node that misses this change could still take over without votes. ${because(f, '')}`.trim(),
    (f) => endCause(f, seeStatus(f)),
  ),
  'log-trimmed': row(
    refused,
    (f) => `The log of ${f.node} begins after ${f.base}.`,
    'The node has trimmed earlier entries, or has got a snapshot instead of them.',
    'These entries are gone. A larger value of the setting log-keep keeps later ones for longer.',
  ),
} as const satisfies Record<string, ErrorRow>;
