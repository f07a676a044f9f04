import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { paths, historiesOf } from '../../../cluster/state/state-dir.ts';
import type { LoadDocument } from '../../../cluster/load/announced.ts';
import { readLoadReport } from '../../../cluster/load/stored-report.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { isLoadId } from '../shared/histories.ts';
import { planFor, type AskedLoad } from './load-options.ts';
import { afterLoad, loadText } from './load-text.ts';
import { table, type TableCell } from '../../text/table.ts';
import { advise } from '../../../lib/advice.ts';

/** Starts a load that continues after the command has ended. */
export function loadInBackground(context: Context, asked: AskedLoad): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    const plan = await planFor(cluster, asked, context.rng);
    context.progress('waiting for the first acknowledged operation');
    const started = await cluster.request('load-start', { plan, withinMs: context.timeoutMs });
    const { name: c } = cluster;
    const { id, pid } = started;
    const history = paths.history(cluster.dir, id);
    return {
      kind: 'document',
      json: {
        schema: 'replab.load-started/1',
        cluster: c,
        ...started,
        workload: plan.workload,
        plan,
        history,
      },
      text: () => id,
      note: () => `${plan.workload} runs in the background, pid ${pid}`,
      next: [advise('load', c, ['stop', id])],
    };
  });
}

/**
 * Stops a load, waits for its end, and returns its report. If the load has already ended, the report is the same again.
 */
export function stopLoad(context: Context, asked: string | null): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    context.progress('waiting for the last operations, and for all nodes to catch up');
    const { id, changed, event } = await cluster.request('load-stop', {
      id: asked ?? (await findEndedAtLimit(cluster)),
    });
    const document = await documentOf(cluster, id);
    return {
      kind: 'document',
      json: { ...document, changed, event },
      text: (style) => loadText(cluster.kind, document, style, context.bound),
      next: afterLoad(cluster, document),
    };
  });
}

/** The newest load, if none runs and it has ended at a limit. Its user expects that it still runs. */
async function findEndedAtLimit(cluster: ClusterConnection): Promise<string | null> {
  const id = historiesOf(cluster.dir).findLast(isLoadId);
  if (id === undefined || (await cluster.request('loads', {})).loads.length > 0) return null;
  return readLoadReport(cluster, id)?.limit ? id : null;
}

async function documentOf(cluster: ClusterConnection, id: string): Promise<LoadDocument> {
  const document = readLoadReport(cluster, id);
  if (document !== null) return document;
  if (historiesOf(cluster.dir).includes(id))
    throw new ReplabError('load-lost', { cluster: cluster.name, id });
  const { loads } = await cluster.request('loads', {});
  throw new ReplabError('no-such-load', {
    cluster: cluster.name,
    id,
    names: loads.map((one) => one.id).join(', '),
  });
}

interface Listed {
  readonly id: string;
  /** `lost`: its process was killed. */
  readonly state: 'running' | 'ended' | 'lost';
  readonly limit: LoadDocument['limit'];
  readonly workload: string | null;
  readonly pid: number | null;
  readonly ops: number | null;
  readonly ok: number | null;
  readonly okPerS: number | null;
  readonly history: string;
}

/** Lists all loads of the cluster, including those that do not run any more. */
export function listLoads(context: Context): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    // In the other order, a load that starts between the two questions would be listed as lost.
    const ids = historiesOf(cluster.dir).filter(isLoadId);
    const running = new Map((await cluster.request('loads', {})).loads.map((one) => [one.id, one]));
    const loads = ids.map((id): Listed => {
      const { pid = null, plan } = running.get(id) ?? {};
      const document = readLoadReport(cluster, id);
      const state = plan !== undefined ? 'running' : document === null ? 'lost' : 'ended';
      return {
        id,
        state,
        limit: document?.limit ?? null,
        workload: plan?.workload ?? document?.workload ?? null,
        pid,
        ops: document?.ops ?? null,
        ok: document?.ok ?? null,
        okPerS: document?.okPerS ?? null,
        history: paths.history(cluster.dir, id),
      };
    });
    return {
      kind: 'document',
      json: { schema: 'replab.loads/1', cluster: cluster.name, loads },
      text: (style) =>
        loads.length === 0
          ? 'There are no loads yet.'
          : table(
              ['LOAD', 'STATE', 'WORKLOAD', 'OPS', 'OK', 'OK/S', 'PID'],
              loads.map(rowOf),
              style,
              [3, 4, 5, 6],
            ),
    };
  });
}

const paints = { running: 'good', ended: 'dim', lost: 'caution' } as const;

function rowOf({ id, state, limit, workload, ops, ok, okPerS, pid }: Listed): readonly TableCell[] {
  const number = (one: number | null): string => (one === null ? '-' : String(Math.round(one)));
  return [
    { text: id, paint: 'bold' },
    { text: limit === null ? state : `${state} (limit of ${limit})`, paint: paints[state] },
    workload ?? '?',
    number(ops),
    number(ok),
    number(okPerS),
    number(pid),
  ];
}
