import type { QuorumSizes } from '../../../model/pbs.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { readPlacement } from './view.ts';
import { openReplabConnection } from '../../../engines/replab/connection.ts';
import {
  errorOfFailure,
  isDone,
  valueIn,
  type ClientOp,
  type NodeConnection,
} from '../../../cluster/client/node-connection.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/** More clients would make the processes busy, and their own time would blur the delays. */
const clients = 40;
const answerMs = 120_000;

export interface MeasuredPair {
  readonly isConsistent: boolean;
  readonly writeMs: number;
  readonly readMs: number;
}

/** Writes new keys and reads them at once, through the last node, which is none of their replicas. */
export class PairMeter {
  readonly #snapshot: Snapshot;
  readonly #password: string;
  readonly #keys: Iterator<string, never>;

  constructor(snapshot: Snapshot, password: string) {
    this.#snapshot = snapshot;
    this.#password = password;
    this.#keys = listForeignKeys(snapshot);
  }

  async measure(
    sizes: QuorumSizes,
    count: number,
    signal: AbortSignal,
    onPair: (pair: MeasuredPair) => void,
  ): Promise<void> {
    const { address } = this.#snapshot.nodes.at(-1)!;
    const connections = Array.from({ length: clients }, () =>
      openReplabConnection(address.direct!, this.#password),
    );
    const close = (): void => connections.forEach((connection) => connection.close());
    signal.addEventListener('abort', close);
    let left = count;
    try {
      await Promise.all(
        connections.map(async (connection) => {
          while ((left -= 1) >= 0 && !signal.aborted) onPair(await this.#runPair(connection, sizes));
        }),
      );
    } finally {
      left = 0;
      signal.removeEventListener('abort', close);
      close();
    }
  }

  /** Both requests go at once. The node begins the read when it has answered the write, as the model assumes. */
  async #runPair(connection: NodeConnection, { w, r }: QuorumSizes): Promise<MeasuredPair> {
    const { value: key } = this.#keys.next();
    const facts = { cluster: this.#snapshot.cluster, node: this.#snapshot.nodes.at(-1)!.id };
    const beganMs = performance.now();
    const ask = async (op: ClientOp, level: number) => {
      const exchange = await connection.ask(op, { level: String(level) }, answerMs);
      if (isDone(exchange)) return { value: valueIn(exchange.outcome), atMs: performance.now() };
      throw exchange.type === 'answer'
        ? errorOfFailure(exchange.outcome, facts)
        : new ReplabError('node-silent', facts);
    };
    const [write, read] = await Promise.all([
      ask({ kind: 'put', key, value: 'new' }, w),
      ask({ kind: 'get', key }, r),
    ]);
    return {
      isConsistent: read.value !== null,
      writeMs: write.atMs - beganMs,
      readMs: read.atMs - write.atMs,
    };
  }
}

function* listForeignKeys(snapshot: Snapshot): Generator<string, never> {
  const { ring } = readPlacement(snapshot);
  const { id } = snapshot.nodes.at(-1)!;
  for (let i = 0; ; i += 1) if (!ring.placeKey(`pair-${i}`).writers.includes(id)) yield `pair-${i}`;
}
