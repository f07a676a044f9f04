import { withCluster } from '../shared/with-cluster.ts';
import {
  snapshotToSelect,
  expandSelectors,
  markSelectors,
  selectorNames,
} from '../../../cluster/client/selectors.ts';
import { isClientEndpoint, type LinkEndpoint } from '../../../model/link-endpoint.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import type { FaultKindName, FaultParams, ParamsOf } from '../../../faults/fault.ts';
import { regionNames } from '../../../model/regions.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { breaksLinks, faultKinds, formatFault, parseFault } from '../../../faults/faults.ts';
import { meantWord } from '../../../faults/meant.ts';
import { formatDuration, parseDuration } from '../../../lib/duration.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { isNodeId } from '../../../replication/node-id.ts';
import { count, uncapitalize } from '../../../lib/text.ts';
import {
  defineCommand,
  type Arg,
  type Command,
  type Example,
  type Option,
  type DocumentResult,
} from '../../cli/command.ts';
import { endpointWords } from '../../cli/cluster-words.ts';
import { replacedText } from '../../text/fault-text.ts';
import { flag, lasting } from '../../cli/params.ts';
import { advise } from '../../../lib/advice.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { maxDelayMs } from '../../../faults/link.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { isBrief } from '../../../lib/style.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';

interface FaultCommand extends Pick<Command, 'mainOptions'> {
  readonly kind: FaultKindName;
  readonly target: Arg<string>;
  /** The options in the grammar of the fault, by name: flags and optional texts. */
  readonly words?: Readonly<Record<string, Option<boolean | string | null>>>;
  /** A new fault of this kind replaces the earlier ones. With `--add`, all of them stay in force. */
  readonly replaces?: boolean;
  readonly notes: readonly string[];
  readonly examples: readonly Example[];
}

/** An option of the faults that cut links: they can refuse connections, instead of holding messages back. */
export const resetOption = {
  reset: flag('reset connections and refuse new ones, instead of holding messages'),
};

export const forOption = { for: lasting('heal the fault automatically after this time') };

/** Makes a command that injects a fault. The row of the fault in `faultKinds` defines its grammar and its meaning. */
export function faultCommand(spec: FaultCommand): Command {
  const { kind, words = {} } = spec;
  const add = spec.replaces === true ? { add: flag('add to earlier faults instead of replacing them') } : {};
  return defineCommand({
    name: kind,
    summary: lowerFirst(faultKinds[kind].summary),
    notes: spec.notes,
    args: { target: { completes: endpointWords, ...spec.target } },
    options: { ...words, ...add, ...forOption },
    ...(spec.mainOptions && { mainOptions: spec.mainOptions }),
    effectCheck: () => ['faults'],
    // On etcd a long delay has to grow first.
    waitMs: ({ options }) =>
      Math.min(parseDuration('delay' in options ? String(options.delay) : '') ?? 0, maxDelayMs),
    examples: spec.examples,
    run: (context, { args, options }) =>
      withCluster(context, async (cluster) => {
        const given = options as Readonly<Record<string, unknown>>;
        // `ring` is the shape of a partition, even if a region has this name.
        const meant =
          args.target === 'ring' ? 'ring' : markSelectors(args.target, regionNames(cluster.spec.regions));
        const target = meant.includes('@')
          ? expandSelectors(meant, await snapshotToSelect([meant], cluster), context)
          : args.target;
        const fault = understandFault(kind, [target, ...wordsOf(words, given)], args.target, cluster);
        const forMs = given['for'] as number | null;
        const does: AskedFault['does'] = (...done) => doneText(cluster.kind.engine, ...done);
        return injectFault(cluster, { fault, forMs, add: given['add'] === true, does });
      }),
  });
}

export interface AskedFault {
  readonly fault: FaultParams;
  /** Null: the fault lasts until `heal`. */
  readonly forMs: number | null;
  readonly add?: boolean;
  /** Describes the effect of the fault, for people. */
  readonly does: (fault: FaultParams, answer: Methods['fault']['result']) => string;
  /** Sentences that warn of other effects. */
  readonly notes?: readonly string[];
}

export async function injectFault(cluster: ClusterConnection, asked: AskedFault): Promise<DocumentResult> {
  const { fault, forMs, add, does, notes = [] } = asked;
  const answer = await cluster.request('fault', {
    fault,
    ...(add && { add }),
    ...(forMs !== null && { forMs }),
  });
  const ends = forMs === null ? '' : `, for ${formatDuration(forMs)}`;
  const done = answer.changed ? does(fault, answer) : 'it was already in force';
  const json = { schema: `replab.${fault.kind}/1`, cluster: cluster.name, ...answer };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        `${isBrief(style) ? '' : `${style.bold(answer.id)}  `}${answer.text}: ${done}${ends}${replacedText(answer.replaced)}`,
        ...notes.map((note) => style.caution(note)),
        formatEventNumber(answer.event, style),
      ].join('\n'),
    next: [advise('status', cluster.name), advise('heal', cluster.name, [answer.id])],
  };
}

/** Writes the options in the grammar of the fault: `--delay 50ms --both`. */
function wordsOf(
  options: Readonly<Record<string, unknown>>,
  given: Readonly<Record<string, unknown>>,
): readonly string[] {
  return Object.keys(options).flatMap((name) => {
    const value = given[name];
    if (value === true) return [`--${name}`];
    return typeof value === 'string' ? [`--${name}`, value] : [];
  });
}

export function understandFault(
  kind: FaultKindName,
  words: readonly string[],
  typed: string,
  cluster: { readonly name: string; readonly spec: Pick<ClusterSpec, 'nodes' | 'regions'> },
): FaultParams {
  const { nodes, regions } = cluster.spec;
  const stranger = words[0]!.split(/[,/:]/).find((word) => isNodeId(word) && !nodes.includes(word));
  if (stranger !== undefined) {
    throw new ReplabError('no-such-node', { node: stranger, nodes: nodes.join(', '), cluster: cluster.name });
  }
  const fault = parseFault(kind, words, nodes, regionNames(regions));
  if (typeof fault !== 'string') return fault;
  const given = [kind, typed, ...words.slice(1)] as const;
  const selector = typed.startsWith('@') ? null : closestWord(`@${typed}`, selectorNames);
  const meant = selector ?? meantWord(kind, words, nodes, regionNames(regions));
  const detail = meant === null ? fault : `${fault.replace(/\.$/, '')}.${didYouMean(meant)}`;
  throw new ReplabError('bad-fault', { text: given.join(' '), fault: given, detail, cluster: cluster.name });
}

function doneText({ cutsDrop }: Engine, fault: FaultParams, answer: Methods['fault']['result']): string {
  if (answer.links + answer.connections === 0 && answer.nodes.length > 0) {
    return `it affects ${answer.nodes.join(', ')}`;
  }
  const links = count(answer.links, 'link');
  const connections = count(answer.connections, 'connection');
  if ('reset' in fault) return `it resets ${connections}, and refuses new ones`;
  if (fault.kind === 'link') return `it ${linkVerb(fault)} ${links}`;
  if (!breaksLinks(formatFault(fault))) return `it affects ${links}`;
  if (cutsDrop === undefined) return `it holds back all messages on ${links}`;
  return listEndpoints(fault).some(isClientEndpoint)
    ? `on ${links}, it holds back the messages of clients, and drops those between nodes`
    : `it drops all messages on ${links}`;
}

/** The endpoints that a cut or a partition names. */
function listEndpoints(fault: FaultParams): readonly LinkEndpoint[] {
  if (fault.kind === 'partition') return fault.groups.flat();
  return fault.kind === 'cut' ? [...fault.from, ...fault.to] : [];
}

/** A fault that only loses, copies or reorders messages does not make the link slower. */
function linkVerb({ delayMs, jitterMs, bytesPerSecond, latency }: ParamsOf<'link'>): string {
  return delayMs + jitterMs > 0 || bytesPerSecond !== null || latency !== undefined ? 'slows' : 'impairs';
}

function lowerFirst(sentence: string): string {
  return uncapitalize(sentence).replace(/\.$/, '');
}
