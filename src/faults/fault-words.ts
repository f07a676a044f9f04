import { decodeFault } from './faults.ts';
import type { FaultParams, ParamsOf } from './fault.ts';
import { exactDuration } from '../lib/duration.ts';
import { describeBytes } from '../lib/size.ts';
import { joinWithAnd } from '../lib/text.ts';
import type { LinkEndpoint } from '../model/link-endpoint.ts';
import { copyClasses } from '../replication/messages/message-class.ts';

/** What a fault does while it is in force, for readers who do not know its command. `text` is that command. */
export function describeFault(text: string, nodes: readonly string[], regions: readonly string[]): string {
  const fault = decodeFault(text, nodes, regions);
  return typeof fault === 'string' ? text : describeEffect(fault);
}

/** What is true once the fault with the command `text` has ended. */
export function describeFaultEnd(text: string, nodes: readonly string[], regions: readonly string[]): string {
  const fault = decodeFault(text, nodes, regions);
  if (typeof fault === 'string') return `the fault ${text} ends`;
  switch (fault.kind) {
    case 'partition':
      return 'the partition of the network ends';
    case 'cut':
      return `the link ${formatEnds(fault)} is no longer cut`;
    case 'isolate':
      return `${fault.node} is no longer cut off from the other nodes`;
    case 'link':
      return describeLink(fault, 'are no longer');
    case 'lag':
      return describeLag(fault, 'is no longer');
    case 'skew':
      return `the clock of ${fault.node} is right again`;
    case 'limit':
      return `${fault.node} has no limit on requests any more`;
    case 'disk':
      return `the disk of ${fault.node} ${fault.trouble === 'lose-unsynced' ? 'no longer loses unsynced data in a crash' : `is no longer ${fault.trouble}`}`;
    case 'trap':
      return 'the trap ends';
  }
}

const trapEffects = {
  'lose-request': 'a commit will be lost',
  'lose-reply': 'the reply to a commit will be lost',
  hang: 'a commit will get no reply',
} as const;

function describeEffect(fault: FaultParams): string {
  switch (fault.kind) {
    case 'partition':
      return `the network is split: ${fault.groups.map((group) => group.join(', ')).join(' | ')}`;
    case 'cut':
      return `the link ${formatEnds(fault)} is cut`;
    case 'isolate':
      return `${fault.node} is cut off from the other nodes`;
    case 'link':
      return describeLink(fault, 'are');
    case 'lag':
      return describeLag(fault, 'is');
    case 'skew': {
      const { node, offsetMs, driftPercent, monotonicDriftPercent } = fault;
      const offset = `is ${exactDuration(Math.abs(offsetMs))} ${offsetMs > 0 ? 'ahead' : 'behind'}`;
      const drifts = driftPercent !== 0 || monotonicDriftPercent !== 0;
      return `the clock of ${node} ${joinWithAnd([...(offsetMs === 0 ? [] : [offset]), ...(drifts ? ['drifts'] : [])])}`;
    }
    case 'limit':
      return `${fault.node} serves at most ${fault.perS} requests per second`;
    case 'disk':
      return `the disk of ${fault.node} ${fault.trouble === 'lose-unsynced' ? 'loses unsynced data in a crash' : `is ${fault.trouble}`}`;
    case 'trap':
      return fault.delay === undefined ? trapEffects[fault.effect] : 'a commit will be delayed';
  }
}

function formatEnds({ from, to }: Readonly<Record<'from' | 'to', readonly LinkEndpoint[]>>): string {
  // `cut n1,n2:n1,n2` is how one command cuts both directions.
  if (from.length > 1 && from.join() === to.join()) return `between ${joinWithAnd(from)}`;
  return `from ${joinWithAnd(from)} to ${joinWithAnd(to)}`;
}

function describeLag({ target, delayMs }: ParamsOf<'lag'>, verb: 'is' | 'is no longer'): string {
  const named = { '@followers': 'the followers', '@all': 'all nodes' };
  const who = typeof target === 'string' ? named[target] : joinWithAnd(target);
  return `replication to ${who} ${verb} ${delayMs === null ? 'paused' : `${exactDuration(delayMs)} late`}`;
}

function describeLink(link: ParamsOf<'link'>, verb: 'are' | 'are no longer'): string {
  const { classes, lanes, both, delayMs, jitterMs, latency, bytesPerSecond } = link;
  const kinds = classes.length > 0 ? classes : lanes;
  const areCopies = classes.length > 0 && classes.every((one) => copyClasses.includes(one));
  const what = areCopies ? 'copies' : `${joinWithAnd(kinds)} messages`.trim();
  const probabilities = { lost: link.loss, duplicated: link.duplicate, reordered: link.reorder };
  const effects = [
    ...(delayMs > 0 ? [`${exactDuration(delayMs)} late`] : []),
    ...(jitterMs > 0 || latency !== undefined ? ['delayed at random'] : []),
    ...(bytesPerSecond === null ? [] : [`limited to ${describeBytes(bytesPerSecond)}/s`]),
    ...Object.entries(probabilities).flatMap(([effect, probability]) =>
      probability === 0
        ? []
        : `${effect}${probability < 1 ? ` (${Number((probability * 100).toPrecision(3))}%)` : ''}`,
    ),
  ];
  return `${what} ${formatEnds(link)}${both ? ' and back' : ''} ${verb} ${joinWithAnd(effects)}`;
}
