import { Readable, Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { FlowState } from '../../../src/cluster/proxy/flow-state.ts';
import { Hit } from '../../../src/cluster/proxy/hit.ts';
import { setJudgement } from '../../../src/cluster/proxy/link.ts';
import { Pipe } from '../../../src/cluster/proxy/pipe.ts';
import { holdBytes, wholeRoom } from '../../../src/cluster/proxy/room.ts';
import { chunkScanner } from '../../../src/cluster/proxy/scanner.ts';
import { readBytes } from '../../../src/cluster/proxy/socket.ts';
import { TimerQueue } from '../../../src/cluster/proxy/timer-queue.ts';
import { Passed } from '../../../src/cluster/proxy/traffic.ts';
import { judgeFlow } from '../../../src/faults/faults.ts';
import { faultsOf } from './support.ts';

const changes = [
  ['isolate n1'],
  ['link n1:n2 --delay 20ms'],
  ['link n1:n2 --bandwidth 1KB/s'],
  ['link n1:n2 --loss 50%'],
  ['link n1:n2 --delay 1s'],
  [],
];

// Streams stand for the sockets: a kernel may take more bytes at any time, although no process reads.
test.for([readBytes, 29_696, 1000])(
  'a blocked sink limits what a pipe keeps under all faults, with reads of %i bytes',
  async (size) => {
    const timers = new TimerQueue();
    onTestFinished(() => timers.close());
    const flow = { from: 'n1', to: 'n2', direction: 'forward', isStream: true } as const;
    const state: FlowState = { flow, base: [], state: 'pass', hits: [], shaping: null };
    const pipe = new Pipe(
      state,
      chunkScanner('chunk'),
      { passed: new Passed(), timers, room: () => wholeRoom },
      {},
    );
    const chunk = Buffer.alloc(size);
    const source: Readable = new Readable({ highWaterMark: 1, read: () => void source.push(chunk) });
    const unsent: (() => void)[] = [];
    const sink = new Writable({
      highWaterMark: 1,
      write: (_chunk, _encoding, done) => void unsent.push(done),
    });
    pipe.writeTo(sink, () => {});
    pipe.readFrom(source);
    const change = async (texts: readonly string[]): Promise<void> => {
      const faults = faultsOf(['n1', 'n2'], ...texts).map(({ since, params }, i) => ({
        id: texts[i]!,
        since,
        params,
      }));
      setJudgement(state, judgeFlow(faults, flow), (id) => new Hit(id), timers);
      pipe.applyFaults();
      await nextTurn();
    };
    await change([]);
    for (const texts of changes.flatMap((first) => changes.flatMap((second) => [first, second]))) {
      await change(texts);
      expect(pipe.heldBytes).toBeLessThanOrEqual(2 * holdBytes + readBytes);
    }
    expect(pipe.heldBytes).toBeGreaterThan(holdBytes - readBytes);

    // A sink that has taken everything lets the delay line fill, or a delay would limit the bandwidth.
    await change(['link n1:n2 --delay 1m']);
    while (unsent.length > 0) unsent.shift()!();
    await nextTurn();
    expect(pipe.heldBytes).toBeGreaterThanOrEqual(wholeRoom.inFlight);
    expect(pipe.heldBytes).toBeLessThanOrEqual(wholeRoom.inFlight + holdBytes + readBytes);
  },
);
