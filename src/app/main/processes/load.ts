/**
 * The process of a load in the background. The supervisor starts it, sends it the plan over an IPC channel, and is
 * told there of the first acknowledged operation. Everything else goes over the control socket, as for any load. The
 * process ends with the load, or when the channel closes because the supervisor has ended.
 */
import { openCluster } from '../../../modes/open-cluster.ts';
import { ReplabError, toReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { FromLoad, ToLoad } from '../../../cluster/control/load-message.ts';
import { runAnnounced } from '../../../cluster/load/announced.ts';
import type { Recorded } from '../../../cluster/load/report.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';

// The signals of a terminal are not meant for this process.
for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => {});
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

const stopped = new AbortController();
process.on('SIGTERM', () => stopped.abort());
process.on('disconnect', () => process.exit(exitCodes.notFound));

function sendToSupervisor(message: FromLoad): Promise<void> {
  return new Promise((resolve) => {
    if (!process.connected) return resolve();
    process.send?.(message, undefined, undefined, () => resolve());
  });
}

type Start = ToLoad & { readonly type: 'start' };

const errors = new Map<string, number>();
let acknowledged = false;

async function run({ root, cluster: name, plan }: Start): Promise<void> {
  const cluster = await openCluster({ name, root });
  let begun = { id: '', event: 0 };
  await runAnnounced(cluster, plan, {
    signal: stopped.signal,
    onBegin: (id, event) => (begun = { id, event }),
    onDone({ operation, code }: Recorded) {
      if (code !== null) errors.set(code, (errors.get(code) ?? 0) + 1);
      if (acknowledged || operation.outcome !== 'ok') return;
      acknowledged = true;
      void sendToSupervisor({ type: 'acknowledged', ...begun });
    },
  });
  cluster.close();
  if (!acknowledged) throw noAcknowledgementError(null);
}

/** `withinMs`: the time that the operation had; null if the load has ended. */
function noAcknowledgementError(withinMs: number | null): ReplabError {
  const met = [...errors].map(([code, count]) => `${count} ${code}`).join(', ');
  return new ReplabError('timeout', {
    what: 'The first acknowledged operation',
    ...(withinMs === null ? { within: 'the load' } : describeLimit(withinMs)),
    detail: met === '' ? 'no operation was over' : `operations met: ${met}`,
  });
}

async function fail(error: unknown): Promise<void> {
  const { code, facts } = toReplabError(error);
  if (code !== 'timeout') console.error(error);
  await sendToSupervisor({ type: 'failed', code, facts });
}

async function main(message: Start): Promise<void> {
  try {
    await run(message);
    process.exit(exitCodes.ok);
  } catch (error) {
    await fail(error);
    process.exit(exitCodes.internal);
  }
}

function giveUp(withinMs: number): void {
  if (acknowledged) return;
  void fail(noAcknowledgementError(withinMs));
  stopped.abort();
}

if (!process.connected) {
  console.error('This is started by `replab load --background`.');
  process.exit(exitCodes.usage);
}
process.on('message', (message: ToLoad) => {
  if (message.type === 'give-up') giveUp(message.withinMs);
  else void main(message);
});
