import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { withCluster, relayProgress } from '../shared/with-cluster.ts';
import { findLosses } from '../../../cluster/client/mode-rules.ts';
import {
  markSelectors,
  snapshotToSelect,
  selectNodes,
  selectorForms,
} from '../../../cluster/client/selectors.ts';
import { listRemedies, needsSetting } from '../../../cluster/client/trouble.ts';
import type { NodeState } from '../../../replication/status/observer.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { Methods, NodeAction } from '../../../cluster/control/message.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { count } from '../../../lib/text.ts';
import { regionNames } from '../../../model/regions.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { defineCommand, type Command, type Context, type Example, type Option } from '../../cli/command.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { severalNodes } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import type { Advice } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';

interface ActionCommand {
  readonly action: NodeAction;
  readonly summary: string;
  readonly notes: readonly string[];
  /** Options that only this command has. */
  readonly options?: Readonly<Record<string, Option<unknown>>>;
  /** Translates these options for the request. */
  params?(options: Readonly<Record<string, unknown>>): ActionOptions;
  readonly examples: readonly Example[];
  /**
   * The text for a node that the command changed, such as `killed`. `already` is the text for other nodes: `was down
   * already`.
   */
  readonly done: string;
  /**
   * The action needs nodes that run. So a selector skips nodes that are down, and the name of such a node is refused.
   */
  readonly ofRunning?: true;
  readonly already: string;
  /** The action brings nodes back, and they may have to discard entries. */
  readonly returns?: true;
  /** More help on the argument NODE, for users who want to act on something else. */
  readonly besides?: string;
  /** The states of the nodes from which `@random` chooses. If absent, it chooses from the nodes that run. */
  readonly randomOf?: readonly NodeState[];
  /** NODE is optional, and the default is all nodes in the states of `randomOf`. */
  readonly defaultsToAll?: true;
  /** The text if there is no node to act on. */
  readonly noneText?: string;
  /** The cluster may refuse writes after the action. The result then suggests commands that solve this. */
  readonly mayStopWrites?: true;
  next?(cluster: ClusterConnection, nodes: readonly NodeId[], remedies: readonly Advice[]): readonly Advice[];
}

const selectorsNote = `You can name nodes by:\n${selectorForms.map(([form, means]) => `  ${form.padEnd(18)}${means}`).join('\n')}\nThe @ is optional, unless a region has the same name.`;

type ActionOptions = Pick<Methods['node']['params'], 'process' | 'wipe' | 'forMs'>;
type Answer = Methods['node']['result'];

/** Makes a command that acts on node processes. These commands differ only in their requests and their texts. */
export function nodeActionCommand(spec: ActionCommand): Command {
  return defineCommand({
    name: spec.action,
    summary: spec.summary,
    notes: [...spec.notes, selectorsNote],
    args: {
      nodes: severalNodes(
        `nodes or selectors, such as n1, n1,n2, @leader, @followers, all${spec.besides ?? ''}`,
        spec.defaultsToAll !== true,
      ),
    },
    options: spec.options ?? {},
    effectCheck: () => ['status'],
    examples: spec.examples,
    run: (context, { args, options }) =>
      withCluster(context, async (cluster) => {
        const snapshot = await snapshotToSelect(args.nodes, cluster);
        refuseStartOfFollower(spec, args.nodes, cluster);
        const nodes = meant(spec, args.nodes, snapshot, context);
        const params = spec.params?.(options) ?? {};
        const answer = await cluster.request(
          'node',
          { action: spec.action, nodes, ...params },
          relayProgress(context),
        );
        const isReplaced = answer.nodes.some(({ lostUnsynced }) => (lostUnsynced?.commits ?? 0) > 0);
        const mayLose = spec.returns === true || params.wipe === true || isReplaced;
        const losses = mayLose ? await findLosses(cluster, snapshot) : null;
        const next = spec.next?.(cluster, nodes, await findRemedies(spec, cluster)) ?? [];
        return {
          kind: 'document',
          json: {
            schema: `replab.${spec.action}/1`,
            cluster: cluster.name,
            ...answer,
            ...(losses === null ? {} : { lost: losses.lost }),
          },
          text: (style) =>
            [
              actionText(spec, answer, params, style),
              ...(losses?.lines ?? []).map((line) => style.caution(line)),
            ].join('\n'),
          ...(answer.changed ? { next: [...next, ...(losses?.next ?? [])] } : {}),
        };
      }),
  });
}

/** The commands that solve the problems that the action may have left. */
async function findRemedies(spec: ActionCommand, cluster: ClusterConnection): Promise<readonly Advice[]> {
  if (spec.mayStopWrites === true)
    return listRemedies(await cluster.freshSnapshot(), (one) => one.level === 'bad' || needsSetting(one));
  return spec.returns === true ? listRemedies(await cluster.recentSnapshot(), needsSetting) : [];
}

/** After `kill follower`, `start follower` would choose another node, which runs, and so succeed without an effect. */
function refuseStartOfFollower(
  { action }: ActionCommand,
  words: readonly string[],
  { spec }: ClusterConnection,
): void {
  if (action !== 'start' && action !== 'resume') return;
  const selectors = markSelectors(words.join(), regionNames(spec.regions)).split(',');
  if (!selectors.includes('@follower')) return;
  throw usageError(
    action,
    `A node that is down or paused has no role. Name it, or run \`replab ${action} all\`.`,
  );
}

/**
 * The nodes that the words stand for. If the action needs nodes that run, a node that is down counts only if the user
 * named it.
 */
function meant(
  spec: ActionCommand,
  words: readonly string[],
  snapshot: Snapshot,
  { rng }: Context,
): readonly NodeId[] {
  const { randomOf = ['running'] } = spec;
  const among = ({ state }: NodeView): boolean => randomOf.includes(state);
  if (words.length === 0) return snapshot.nodes.filter(among).map(({ id }) => id);

  const chosen = selectNodes(words, snapshot, { rng, among });
  if (spec.ofRunning !== true) return chosen;
  const named = words.flatMap((word) => word.split(','));
  const down = (id: NodeId): boolean =>
    snapshot.nodes.some(({ id: one, state }) => one === id && (state === 'killed' || state === 'stopped'));
  return chosen.filter((id) => named.includes(id) || !down(id));
}

function actionText(
  spec: ActionCommand,
  { nodes, event }: Answer,
  options: ActionOptions,
  style: Style,
): string {
  const lines = nodes.map(({ id, changed, lostInFlight, lostUnsynced, disk }) => {
    if (!changed) return `${id} ${spec.already}`;
    const lost = lostInFlight > 0 ? style.caution(`; ${count(lostInFlight, 'message')} in flight lost`) : '';
    return `${id} ${doneText(spec, disk, options)}${lost}${unsyncedText(lostUnsynced, disk, style)}`;
  });
  const none = spec.noneText ?? 'No node had to change.';
  return [...(lines.length === 0 ? [none] : lines), formatEventNumber(event, style)].join('\n');
}

function doneText(spec: ActionCommand, disk: string, { process, wipe, forMs }: ActionOptions): string {
  const how = process === true ? ' (only the process)' : '';
  const left = wipe === true ? `; it has the new empty disk ${disk}` : '';
  const until = forMs === undefined ? '' : `, for ${formatDuration(forMs)}`;
  return `${spec.done}${how}${left}${until}`;
}

/** Describes the losses on a disk with the fault `lose-unsynced`. */
function unsyncedText(lost: Answer['nodes'][number]['lostUnsynced'], disk: string, style: Style): string {
  if (lost === null) return '';
  if (lost.commits === 0) return '; all of its data were fsynced, so nothing is lost';
  return style.caution(
    `; it lost ${count(lost.commits, 'unsynced commit')} (${lost.bytes} bytes), and has the new disk id ${disk}`,
  );
}
