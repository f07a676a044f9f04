import { expect, test } from 'vitest';
import { createRng } from '../../../src/lib/rng.ts';
import { seal } from '../../../src/replication/log/entry.ts';
import { zeroPosition, type Epoch } from '../../../src/replication/log/position.ts';
import type { Effect, Input } from '../../../src/replication/protocol.ts';
import type { SingleLeaderMessage } from '../../../src/replication/single-leader/message.ts';
import { singleLeader } from '../../../src/replication/single-leader/mode.ts';
import { TurnHost } from '../../../src/replication/turn.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';

type Untimed<T> = T extends unknown ? Omit<T, 'now' | 'wall'> : never;

/** n2 of three, alone with its disk. */
function lonely() {
  const store = createMemoryStore(2);
  const boot = { self: 'n2', members: ['n1', 'n2', 'n3'], options: {}, store, rng: createRng(1) };
  const host = new TurnHost({
    store,
    create: () => runnableModes['single-leader'].create(boot),
    accepted: singleLeader.accepted,
  });
  let now = 0;
  const time = () => ({ now: (now += 1), wall: now });
  host.start(time());
  return {
    store,
    step(input: Untimed<Input>): readonly Effect[] {
      const at = time();
      return host.turn([{ ...input, ...at }], at);
    },
  };
}

const epochOf = (number: number, disk: number): Epoch => ({ number, disk });

test('a follower that a client told of a higher epoch does not lead a lower one afterwards', () => {
  const { step, store } = lonely();
  step({ type: 'request', id: 1, request: { op: { kind: 'size' }, epochSeen: epochOf(3, 3) } });
  expect(store.local.get()).toMatchObject({ voted: epochOf(3, 3), promised: zeroPosition.epoch });
  const promoted = step({ type: 'operator', id: 2, command: { kind: 'promote', epoch: epochOf(3, 2) } });
  expect(promoted).toContainEqual({
    type: 'reply',
    id: 2,
    outcome: { type: 'refused', code: 'unsupported', detail: 'it already knows the epoch 3@n3' },
  });
});

test('a follower refuses entries that its leader changed, names it, and takes them when they are right', () => {
  const { step, store } = lonely();
  const epoch = epochOf(1, 1);
  const fromLeader = (message: object): readonly Effect[] =>
    step({
      type: 'message',
      from: 'n1',
      disk: 1,
      boot: 1,
      message: { epoch, ...message } as SingleLeaderMessage,
    });
  const streamIn = (effects: readonly Effect[]): unknown =>
    effects.flatMap((one) => (one.type === 'send' && 'stream' in one.message ? [one.message.stream] : []))[0];
  const { entry } = seal(0, { at: { epoch, index: 1 }, wall: 0, body: { kind: 'epochStart' } });
  const append = (stream: unknown, chain: number): readonly Effect[] =>
    fromLeader({
      class: 'append',
      stream,
      previous: zeroPosition,
      previousChain: 0,
      entries: [{ ...entry, chain }],
      committed: zeroPosition,
    });
  const beat = {
    class: 'heartbeat',
    stream: null,
    last: entry.at,
    committed: zeroPosition,
    seq: 1,
    sentAt: 1,
  };
  const refused = append(streamIn(fromLeader(beat)), entry.chain + 1);
  expect(refused).toContainEqual({
    type: 'trace',
    event: { name: 'entries-refused', fields: expect.objectContaining({ from: 'n1' }) },
  });
  expect(store.log.last()).toEqual(zeroPosition);
  append(streamIn(step({ type: 'timer', name: 'subscribe' })), entry.chain);
  expect(store.log.last()).toEqual(entry.at);
});
