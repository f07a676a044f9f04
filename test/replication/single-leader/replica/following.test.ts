import { describe, expect, test } from 'vitest';
import { createRng } from '../../../../src/lib/rng.ts';
import type { Request } from '../../../../src/replication/requests/request.ts';
import { SingleLeaderReplica } from '../../../../src/replication/single-leader/replica/replica.ts';
import { createMemoryStore } from '../../../../src/verify/sim/memory-store.ts';
import { at, copies, epoch, get, put, Replicas, sql } from './replicas.ts';

const incr: Request = { op: { kind: 'incr', key: 'x', by: '1' } };

/** n2 has missed the append of `1@n1/3`, and the leader hears nothing. */
function missAppend() {
  const cluster = new Replicas({}, 2);
  cluster.isolate('n2');
  cluster.request('n1', incr);
  cluster.forget();
  return { cluster, append: cluster.last('n1', 'n2', 'append') };
}

describe('the stream of a follower', () => {
  test('needs one subscription, and one acknowledgement for each heartbeat and each append', () => {
    const cluster = new Replicas({}, 2);
    cluster.run(50);
    cluster.request('n1', put());
    cluster.runTo(400);
    expect(cluster.sentAt('n2', 'n1', 'subscribe')).toEqual([0]);
    expect(cluster.sentAt('n2', 'n1', 'ack')).toEqual([0, 0, 50, 100, 200, 300, 400]);
    expect(cluster.events('following', 'unsuspected')).toEqual(['0 n2 following leader=n1 epoch=1@n1']);
    expect(cluster.status('n2')).toMatchObject({ role: 'follower', leader: 'n1', committed: at('1@n1/3') });
  });

  test('is asked for every 300 ms under one id, and counts for nothing until the leader accepts it', () => {
    const cluster = new Replicas({}, 2);
    cluster.cut('n1', 'n2', 'append');
    cluster.start('n2');
    cluster.forget();
    cluster.run(700);
    expect(cluster.sentAt('n2', 'n1', 'subscribe')).toEqual([100, 400, 700]);
    expect(cluster.sentAt('n1', 'n2', 'append')).toEqual([100, 400, 700]);
    expect(cluster.events('subscribed')).toHaveLength(1);
    expect(cluster.last('n2', 'n1', 'ack').stream).toBeNull();
    expect(cluster.status('n2').committed.index).toBe(0);
  });

  test('is opened again when a heartbeat shows that the leader has restarted', () => {
    const cluster = new Replicas({}, 2);
    cluster.run(300);
    cluster.start('n1');
    cluster.request('n1', put());
    expect(cluster.end('n2')).toBe('1@n1/3');
  });

  test.for([
    { gapAtMs: 30, subscribesAtMs: 100 },
    { gapAtMs: 100, subscribesAtMs: 100 },
    { gapAtMs: 150, subscribesAtMs: 150 },
  ])('is replaced at $subscribesAtMs ms after a gap at $gapAtMs ms', ({ gapAtMs, subscribesAtMs }) => {
    const { cluster } = missAppend();
    cluster.run(gapAtMs);
    cluster.heal();
    cluster.request('n1', incr);
    if (gapAtMs < subscribesAtMs) cluster.runTo(subscribesAtMs);
    expect(cluster.sentAt('n2', 'n1', 'subscribe')).toEqual([subscribesAtMs]);
    expect(cluster.end('n2')).toBe('1@n1/4');
  });

  test('takes no append of another stream, and none from another node', () => {
    const { cluster, append } = missAppend();
    cluster.deliver('n1', 'n2', { ...append, stream: append.stream - 1 });
    cluster.deliver('n3', 'n2', append);
    expect(cluster.end('n2')).toBe('1@n1/2');
  });

  test('applies an entry once that comes several times, and acknowledges a duplicate', () => {
    const { cluster, append } = missAppend();
    cluster.request('n1', incr);
    const both = { ...append, entries: [...append.entries, ...cluster.last('n1', 'n2', 'append').entries] };
    cluster.deliver('n1', 'n2', append, append, both);
    cluster.deliver('n1', 'n2', append);
    expect(cluster.request('n2', get())()).toMatchObject({ result: { value: '2' } });
    // Before the commit of the first turn, nothing new is durable.
    const acked = cluster
      .sent('n2', 'n1', 'ack')
      .map(({ durable, applied }) => [durable.index, applied.index]);
    expect(acked).toEqual([
      [2, 2],
      [4, 4],
      [4, 4],
    ]);
  });

  test('acknowledges no entries after a gap in the same turn has replaced it', () => {
    const { cluster, append } = missAppend();
    cluster.deliver('n1', 'n2', append, { ...append, previous: at('1@n1/9') });
    expect([cluster.end('n2'), cluster.sent('n2', 'n1', 'ack')]).toEqual(['1@n1/3', []]);
  });

  test('refuses entries that form no log, reports that once, and asks again after 300 ms', () => {
    const { cluster, append } = missAppend();
    const entries = append.entries.map((entry) => ({ ...entry, wall: 7 }));
    for (const ms of [0, 300]) {
      cluster.runTo(ms);
      cluster.deliver('n1', 'n2', {
        ...append,
        entries,
        stream: cluster.last('n2', 'n1', 'subscribe').stream,
      });
    }
    cluster.runTo(600);
    expect(cluster.events('entries-refused')).toEqual([
      expect.stringContaining('0 n2 entries-refused from=n1'),
    ]);
    expect([cluster.end('n2'), cluster.sentAt('n2', 'n1', 'subscribe')]).toEqual(['1@n1/2', [300, 600]]);
  });

  test('ignores a reject of another stream', () => {
    const { cluster, append } = missAppend();
    const reject = { class: 'reject', reason: 'diverged', epoch: append.epoch, at: at('1@n1/2') } as const;
    cluster.deliver('n1', 'n2', { ...reject, stream: append.stream - 1 });
    expect(cluster.status('n2').halt).toBeNull();
    cluster.start('n2');
    cluster.deliver('n1', 'n2', { ...reject, stream: null });
    expect(cluster.status('n2').halt).toBeNull();
  });
});

describe('a follower whose log has another chain at the same position', () => {
  test('halts, and then neither takes entries nor rewinds nor subscribes, also in a later epoch', () => {
    const { cluster, append } = missAppend();
    cluster.deliver('n1', 'n2', { ...append, previousChain: 1 });
    cluster.deliver('n1', 'n2', append);
    const { stream } = append;
    cluster.deliver('n1', 'n2', {
      class: 'reject',
      reason: 'fork',
      epoch: append.epoch,
      stream,
      fork: at('1@n1/1'),
      rejoin: 'discard',
    });
    cluster.heal();
    cluster.start('n1');
    cluster.run(300);
    cluster.promote('n1', 2);
    expect(cluster.status('n2')).toMatchObject({ received: at('1@n1/2'), halt: { cause: 'diverged' } });
    expect(cluster.sent('n2', 'n1', 'subscribe')).toEqual([]);
  });

  test('is told so when it subscribes', () => {
    const cluster = new Replicas({}, 2);
    cluster.cut('n2', 'n1');
    cluster.start('n2');
    cluster.run(100);
    cluster.deliver('n2', 'n1', { ...cluster.last('n2', 'n1', 'subscribe'), chain: 1 });
    expect(cluster.last('n1', 'n2', 'reject')).toMatchObject({ reason: 'diverged' });
    expect(cluster.status('n2').stopped).toBe("halted at 1@n1/2: its log has diverged from the leader's");
  });
});

describe('apply=committed', () => {
  /** n2 has received two writes. The rule covers the first one, and the next heartbeat says so. */
  function receiveTwo(): Replicas {
    const cluster = new Replicas({ sync: 'all', apply: 'committed' });
    cluster.delay('n3', 'n1', 10);
    cluster.request('n1', incr);
    cluster.cut('n1', 'n3', 'append');
    cluster.request('n1', incr);
    return cluster;
  }

  test('a follower applies what its leader reports as covered, and the rest before it leads', () => {
    const cluster = receiveTwo();
    const read = cluster.request('n2', { ...get(), after: [at('1@n1/3')], waitMs: 500 });
    expect(cluster.status('n2')).toMatchObject({ received: at('1@n1/4'), applied: at('1@n1/2') });
    cluster.run(100);
    expect(read()).toMatchObject({ at: at('1@n1/3'), result: { value: '1' } });
    cluster.promote('n2', 2);
    expect(cluster.request('n2', get())()).toMatchObject({ result: { value: '2' } });
  });

  test('a follower with a full disk applies nothing, and still answers heartbeats', () => {
    const cluster = receiveTwo();
    cluster.setDiskFull('n2');
    cluster.run(100);
    expect(cluster.sent('n2', 'n1', 'ack').at(-1)).toMatchObject({ atMs: 100, applied: at('1@n1/2') });
  });

  test('a former leader serves no reads until it knows that its state is covered', () => {
    const cluster = receiveTwo();
    cluster.cut('n2', 'n3', 'append');
    cluster.promote('n2', 2);
    expect([cluster.ask('n1', get()), cluster.ask('n1', { ...get(), local: true })]).toEqual([
      'not-leader',
      'ok',
    ]);
    cluster.heal();
    cluster.run(500);
    expect(cluster.ask('n1', get())).toBe('ok');
  });
});

test('a follower knows as committed only what it has, and never less than before', () => {
  const { cluster, append } = missAppend();
  cluster.run(100);
  cluster.deliver('n1', 'n2', cluster.last('n1', 'n2', 'heartbeat'));
  expect(cluster.status('n2').committed).toEqual(at('1@n1/2'));
  cluster.deliver('n1', 'n2', { ...append, committed: at('1@n1/1') });
  expect(cluster.status('n2').committed).toEqual(at('1@n1/2'));
});

describe('a request at a follower', () => {
  const requests = [put(), copies('1@n1/2', 1), get(), { ...get(), local: true } as const];
  const states = {
    'follows its leader': () => undefined,
    'suspects its leader': (cluster: Replicas) => {
      cluster.stop('n1');
      cluster.run(1000);
    },
    'has an empty disk': (cluster: Replicas) => cluster.wipe('n2'),
    'has halted': (cluster: Replicas) => cluster.request('n1', sql()),
    'has promised the next epoch': (cluster: Replicas) =>
      cluster.command('n2', { kind: 'promise', epoch: epoch('2@n3'), at: null }),
  };

  test.for([
    ['follows its leader', 'local', 'not-leader not-leader ok ok'],
    ['follows its leader', 'durable', 'not-leader not-leader ok ok'],
    ['follows its leader', 'barrier', 'not-leader not-leader not-leader ok'],
    ['suspects its leader', 'local', 'no-leader no-leader ok ok'],
    ['has an empty disk', 'local', 'no-leader no-leader copying copying'],
    ['has halted', 'local', 'not-leader not-leader stopped stopped'],
    ['has promised the next epoch', 'local', 'no-leader no-leader rewinding rewinding'],
  ] as const)(
    'that %s, under read-level=%s: a write, a count of copies, a read and a local read get %s',
    ([state, level, answers]) => {
      const cluster = new Replicas({ 'read-level': level });
      states[state](cluster);
      expect(requests.map((request) => cluster.ask('n2', request)).join(' ')).toBe(answers);
    },
  );

  test('is refused in the same way for a mode that is built on this one', () => {
    const store = createMemoryStore(1);
    const replica = new SingleLeaderReplica({
      self: 'n1',
      members: ['n1'],
      options: {},
      store,
      rng: createRng(1),
    });
    expect(replica.findRefusal(put())).toEqual({ type: 'refused', code: 'no-leader', leader: null });
    store.begin();
    replica.step({
      type: 'operator',
      id: 1,
      command: { kind: 'promote', epoch: epoch('1@n1') },
      now: 0,
      wall: 0,
    });
    expect(replica.findRefusal(put())).toBeNull();
  });

  test('that has led last is not answered under apply=committed, even if the rule covers its state', () => {
    const cluster = new Replicas({ apply: 'committed' });
    cluster.request('n1', { ...get(), epochSeen: epoch('2@n2') });
    expect(cluster.ask('n1', get())).toBe('fenced');
  });

  test('is served once the leader has accepted its stream, before the first entry of the new epoch arrives', () => {
    const cluster = new Replicas();
    cluster.cut('n3', 'n2', 'append');
    cluster.promote('n3', 2);
    cluster.deliver('n3', 'n2', { ...cluster.last('n3', 'n2', 'append'), entries: [] });
    expect([cluster.end('n2'), cluster.ask('n2', get())]).toEqual(['1@n1/2', 'ok']);
  });
});

describe('suspicion', () => {
  const options = { 'election-timeout': '300ms' };

  test('is reported once on each side after a timeout of silence, and ends with the next message', () => {
    const cluster = new Replicas(options);
    const suspects = () => ['n1', 'n2', 'n3'].map((node) => cluster.status(node).suspects);
    cluster.isolate('n2');
    cluster.run(600);
    expect(suspects()).toEqual([['n2'], ['n1'], []]);
    cluster.heal();
    cluster.run(200);
    expect(suspects()).toEqual([[], [], []]);
    expect(cluster.events('suspected', 'unsuspected')).toEqual([
      '300 n2 suspected node=n1 epoch=1@n1',
      '400 n1 suspected node=n2 epoch=1@n1',
      '700 n2 unsuspected node=n1',
      '700 n1 unsuspected node=n2',
    ]);
  });

  test('needs a leader that was heard', () => {
    const cluster = new Replicas(options, 2);
    cluster.stop('n1');
    cluster.start('n2');
    cluster.run(300);
    expect(cluster.events('suspected')).toEqual([]);
  });

  test.for([
    { boot: 0, seq: 1, suspects: [] },
    { boot: 0, seq: 0, suspects: ['n1'] },
    { boot: 1, seq: -1, suspects: [] },
    { boot: -1, seq: 1, suspects: ['n1'] },
  ])('ends only with a newer heartbeat: its boot differs by $boot, and its number by $seq', (row) => {
    const cluster = new Replicas(options, 2);
    const heard = cluster.last('n1', 'n2', 'heartbeat');
    const message = { ...heard, seq: heard.seq + row.seq };
    const boot = cluster.store('n1').local.get().boot + row.boot;
    cluster.stop('n1');
    cluster.run(300);
    cluster.forget();
    cluster.turn('n2', { type: 'message', from: 'n1', disk: 1, boot, message });
    expect(cluster.status('n2').suspects).toEqual(row.suspects);
    expect(cluster.sent('n2', 'n1', 'ack')).toHaveLength(1 - row.suspects.length);
  });

  test('is not raised by a timer that a heartbeat of the same turn has overtaken', () => {
    const cluster = new Replicas({ ...options, failover: 'naive' }, 2);
    cluster.isolate('n2');
    cluster.run(299);
    const heartbeat = cluster.message('n1', cluster.last('n1', 'n2', 'heartbeat'));
    cluster.turn('n2', heartbeat, { type: 'timer', name: 'suspect' });
    expect(cluster.status('n2')).toMatchObject({ suspects: [], candidate: false });
  });

  test('waits for a timeout that has grown since the last heartbeat', () => {
    const cluster = new Replicas({ ...options, failover: 'naive' }, 2);
    cluster.set({ 'election-timeout': '500ms' });
    cluster.stop('n1');
    cluster.run(500);
    expect(cluster.events('failover-detected')).toEqual([
      '500 n2 failover-detected leader=n1 epoch=1@n1 ms=500',
    ]);
  });
});
