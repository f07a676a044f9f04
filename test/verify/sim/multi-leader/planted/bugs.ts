import type { ModeOptions } from '../../../../../src/replication/protocol.ts';
import type { SimOptions } from '../../../../../src/verify/sim/options.ts';
import type { Edit, Planted } from '../../planted/planted.ts';

const exact = 'a replica has exactly the versions that none of its changes replaces';
const equal = 'replicas with the same changes have the same values and digests';
const whole = 'after the heal the cluster becomes whole and stays so';

function edit(file: string, from: string, to: string): Edit {
  return [`replication/multi-leader/${file}.ts`, from, to];
}

/** Three leaders with busy clients on two keys, and only these faults. */
function busy(modeOptions: ModeOptions, ...kinds: readonly string[]): Partial<SimOptions> {
  return {
    nodes: ['n1', 'n2', 'n3'],
    regions: null,
    modeOptions,
    faultsMs: 3000,
    workload: { clients: 6, thinkMs: [0, 60], keys: 2, timeoutMs: 1000, valueChars: [1, 10] },
    chaos: { kinds, gapMs: [100, 500], lastsMs: [200, 1500] },
  };
}

const failovers: Partial<SimOptions> = {
  ...busy({}, 'promote', 'isolate'),
  regions: { of: { n1: 'a', n2: 'a', n3: 'b' }, latencyMs: { a: { a: 0, b: 1 }, b: { a: 1, b: 0 } } },
};
const merges = busy({ 'log-keep': '1KB' }, 'offline');

/** No bug. Seeds that fill the real windows and batches are too slow to run many of them, so this shrinks both. */
export const smallWindows: Planted = {
  bug: 'small windows',
  edits: [
    edit('replica/sender', 'windowBytes = 1024 * 1024', 'windowBytes = 1024'),
    edit('replica/sender', 'batchBytes = 128 * 1024', 'batchBytes = 128'),
  ],
  options: {
    ...busy({ 'forward-after': 'off' }),
    faultsMs: 2500,
    workload: { clients: 3, thinkMs: [30, 100], keys: 3, timeoutMs: 500, valueChars: [100, 200] },
    chaos: { kinds: ['rewire', 'cut', 'reset'], gapMs: [100, 400], lastsMs: [700, 2000] },
  },
  caughtBy: [whole],
};

export const multiLeaderBugs: readonly Planted[] = [
  {
    bug: 'a tie of stamps has no total order',
    edits: [edit('data/change', 'a.stamp - b.stamp || compareDots(a, b)', 'a.stamp - b.stamp')],
    options: busy({ conflict: 'record' }, 'skew', 'isolate'),
    caughtBy: [equal],
  },
  {
    bug: 'the last arrival wins',
    edits: [edit('data/stored-key', 'return pickWinner([winner, version], rules);', 'return version;')],
    options: busy({ conflict: 'lww-wall' }, 'isolate'),
    caughtBy: [equal],
  },
  {
    bug: 'a sender forgets the origin of a change',
    edits: [
      edit('replica/sender', 'dot.actor === this.#peer.actor || ', ''),
      edit('replica/sender', 'change.path.includes(this.#peer.actor)', 'false'),
    ],
    options: busy({ topology: 'circular' }, 'cut'),
    caughtBy: ['no change is sent back to its origin'],
  },
  {
    bug: "a promoted leader continues its predecessor's counter",
    edits: [
      edit(
        'replica/ledger',
        'actorOf(epoch.disk, epoch.number)',
        'actorOf(core.store.log.epochs()[0]!.epoch.disk, 1)',
      ),
    ],
    options: failovers,
    caughtBy: ['no two writes have the same origin and counter'],
  },
  {
    bug: 'the tombstone of a deletion that overtakes its insert is lost',
    edits: [edit('replica/ledger', 'after.early === undefined', 'true')],
    options: busy({ causal: 'off', 'forward-after': 'off' }, 'cut'),
    caughtBy: [exact],
  },
  {
    bug: 'a deletion also removes concurrent versions',
    edits: [edit('data/stored-key', '[...remaining, version] : remaining', '[...remaining, version] : []')],
    options: busy({ conflict: 'lww-wall', causal: 'off' }, 'isolate'),
    caughtBy: [exact],
  },
  {
    bug: 'a merge of states brings deleted values back',
    edits: [edit('data/stored-key', '!covers(have, version) && ', '')],
    options: merges,
    caughtBy: [exact],
  },
  {
    bug: 'a merge of states overwrites',
    edits: [edit('data/stored-key', ' || isNewTo(other, version)', '')],
    options: merges,
    caughtBy: [exact],
  },
  {
    bug: 'a sender passes over a merge in its log',
    edits: [edit('replica/sender', 'haveAround(entry)?.after ?? []', '[]')],
    options: { ...merges, modeOptions: { 'log-keep': '60KB', topology: 'circular' } },
    caughtBy: [whole],
  },
  {
    bug: 'a change names only the causes of its own origin',
    edits: [
      edit(
        'replica/writes',
        'causes: have,',
        'causes: have.filter(([actor]) => actor === next.actor), context: have,',
      ),
    ],
    options: busy({}, 'cut'),
    caughtBy: ['a change is applied after its causes'],
  },
  {
    bug: 'a gap in the changes of an origin is not noticed',
    edits: [
      edit('data/change', '=== counterIn(have, version.actor) + 1', '> counterIn(have, version.actor)'),
    ],
    options: busy({ causal: 'off' }, 'link', 'reset'),
    caughtBy: ['the changes of an origin are applied once and in order'],
  },
  {
    bug: 'a receiver does not ask again after a loss',
    edits: [edit('replica/peer', 'sequence.seq > this.#nextSeq', 'false')],
    options: busy({ topology: 'circular' }, 'link', 'reset'),
    caughtBy: [whole],
  },
  {
    bug: 'a receiver does not notice that its stream starts again',
    edits: [edit('replica/peer', 'sequence.start !== this.#start || ', '')],
    options: {
      ...failovers,
      modeOptions: { 'log-keep': '1KB', 'election-timeout': '300ms' },
      faultsMs: 4000,
      workload: { clients: 3, thinkMs: [50, 150], keys: 2, timeoutMs: 300, valueChars: [300, 600] },
      chaos: { kinds: ['partition', 'pause'], gapMs: [100, 500], lastsMs: [1000, 3000] },
    },
    caughtBy: [whole],
  },
  {
    ...smallWindows,
    bug: 'a full window stays closed after a change of the topology',
    edits: [
      ...smallWindows.edits,
      edit('replica/sender', 'if (this.#inFlight.length > 0) this.#startStream();', ''),
    ],
  },
  {
    bug: 'an entry names only the first change of its turn',
    edits: [edit('data/change', 'changes: rows, sources }', 'changes: rows, source: sources[0] }')],
    options: busy({}, 'cut'),
    caughtBy: ['an entry names all changes that it applies'],
  },
  {
    bug: 'a leader with followers does not log its keys',
    edits: [edit('replica/open-entry', 'isAlone && ', '')],
    options: failovers,
    caughtBy: [exact],
  },
  {
    bug: 'a write has no context',
    edits: [edit('replica/writes', 'context: leaderContext }', 'context: [] }')],
    options: busy({}, 'cut'),
    caughtBy: ['a write without a context replaces all that its leader has'],
  },
  {
    bug: 'the hybrid clock does not follow other leaders',
    edits: [edit('replica/ledger', 'stamp <= this.#totals.stamp', 'origin !== this.actor')],
    options: busy({}, 'skew'),
    caughtBy: ['the stamp of a write is above those of its causes'],
  },
  {
    bug: 'an answer has the context of all siblings, and only one value',
    edits: [
      edit('replica/reads', "kind: 'siblings', values }", "kind: 'siblings', values: values.slice(-1) }"),
    ],
    options: busy({ conflict: 'record' }, 'cut'),
    caughtBy: ['an answer shows all values that its context covers'],
  },
  {
    bug: 'conflicts are found by timestamps',
    edits: [edit('data/conflicts', '!covers(context, other)', 'other.stamp > version.stamp')],
    options: busy({}, 'cut'),
    caughtBy: ['a conflict is listed exactly if a write leaves other versions'],
  },
  {
    bug: 'two leaders that ask each other both agree',
    edits: [edit('replica/detection', '!isAsking && ', '')],
    options: busy({ detection: 'sync' }, 'link'),
    caughtBy: ['detection at write time leaves no conflict'],
  },
  {
    bug: 'a deletion ignores the home of its key',
    edits: [
      edit(
        'replica/client-gate',
        'this.#checkHome(exchange, keys)',
        "this.#checkHome(exchange, op.kind === 'del' ? [] : keys)",
      ),
    ],
    options: busy({ avoid: 'home' }, 'cut'),
    caughtBy: ['a key with a home has no conflict'],
  },
  {
    bug: 'a replaced leader keeps its last changes to itself',
    edits: [edit('replica/salvage', '.flatMap(changesIn)', '.flatMap(() => [])')],
    options: failovers,
    caughtBy: ['an acknowledged write reaches all nodes unless a disk loses it'],
  },
  {
    bug: "a leader's share of a counter is the whole value",
    edits: [edit('replica/typed-writes', 'BigInt(originSum)', 'BigInt(shown)')],
    options: busy({}, 'cut'),
    caughtBy: ['a counter is the sum of its increments'],
  },
  {
    bug: 'an offline leader goes on sending',
    edits: [edit('replica/exchange', 'else this.#forget(peer.node);', '')],
    options: busy({}, 'offline'),
    caughtBy: ['changes travel only along the topology, between regions that are online'],
  },
  {
    bug: 'a key whose deletion has won still counts',
    edits: [edit('replica/ledger', 'if (values > 0) ', '')],
    options: busy({ conflict: 'lww-wall' }, 'cut'),
    caughtBy: ['a region counts the keys that have a value'],
  },
];
