/**
 * The supervisor's handle on the check `stale-reads`, which runs in the proxy's thread. The proxy reports a read at a
 * replica that may have missed a write as a suspect. The supervisor repeats it at the leader, and sends back the comparison.
 */
import type { Worker } from 'node:worker_threads';
import type { ReadReport } from '../../model/read-report.ts';
import type { Repeated, SuspectRead } from '../../wire/reads/read.ts';
import type { FromProxy, ProxyMethod, ProxyMethods } from './message.ts';

export interface ProxyReads {
  /** `allow` has the patterns of `--allow`: the statements whose reads may be stale. */
  start(allow: readonly string[]): Promise<null>;
  /** Waits for the reads that the leader still repeats. */
  stop(): Promise<ReadReport>;
  /** Call this when a reset has undone all writes. */
  forgetWrites(): void;
  /** The client of a suspect read waits for `repeat`, which must not reject. */
  onSuspect(repeat: (read: SuspectRead) => Promise<Repeated>): void;
}

type Ask = <M extends ProxyMethod>(
  method: M,
  params: ProxyMethods[M]['params'],
) => Promise<ProxyMethods[M]['result']>;

/** A request fails only if the proxy has ended, which `Proxy.ended` reports. */
export function createProxyReads(worker: Worker, ask: Ask): ProxyReads {
  return {
    start: (allow) => ask('startReads', allow),
    stop: () => ask('stopReads', null),
    forgetWrites: () => void ask('forgetWrites', null).catch(() => {}),
    onSuspect(repeat) {
      worker.on('message', (message: FromProxy) => {
        if (message.type !== 'suspect') return;
        repeat(message.read)
          .then((repeated) => ask('settleRead', { suspect: message.suspect, repeated }))
          .catch(() => {});
      });
    },
  };
}
