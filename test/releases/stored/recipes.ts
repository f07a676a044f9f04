/** The data that a release stores for the test, and the questions that show them whole. See `wordsOf` for `$NAME`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { longLimit } from '../../support/limits.ts';

export interface Recipe {
  /** The name of its cluster. */
  readonly name: string;
  /** If the name is that of a real engine: the version of the servers that can open the data. */
  readonly version?: string;
  /** The texts of files in `$DIR`, by name. The archive keeps them. */
  readonly files?: Readonly<Record<string, string>>;
  /** A line that ends in `> FILE` saves its output there. */
  readonly make: readonly string[];
  /** Command lines, each with the fields of its answer that must stay. They run in this order. */
  readonly ask: readonly (readonly [line: string, fields?: string])[];
}

const table = [
  `sql "create table t (id integer primary key, big integer, r real, b blob, note text)"`,
  `sql "create index by_note on t (note)"`,
  `sql "insert into t values (1, 9007199254740993, 1.0, x'00ff', null), (2, -1, 0.1, x'', '名前')"`,
  'put k 1',
];

const askTable: Recipe['ask'] = [
  [`sql "insert into t (id, note) values (3, 'later')"`],
  ['wait caught-up'],
  [`sql "select * from t indexed by by_note order by note" --read n2`, 'rows'],
  ['get k --read n2', 'value'],
  ['diff', 'state'],
];

const askBaseline: Recipe['ask'] = [
  ['wait caught-up'],
  ['sql "select * from t" --read n2', 'rows'],
  ['get setups', 'value'],
  ['get later', 'value'],
];

const ownNode = {
  'node.mjs': readFileSync(join(import.meta.dirname, '../interface/projects/challenge/node.mjs'), 'utf8'),
};

export const recipes: readonly Recipe[] = [
  {
    name: 'keys',
    make: [
      'up --shards 2',
      'put a 1 --as Alice --save First',
      'get a --as Alice',
      `put 名前 'two "words"'`,
      'incr n --as bob',
      'put gone 1',
      'del gone',
      'wait caught-up',
      'disk n3 save Before',
      'load register --ops 20 --seed 1',
      'wait caught-up',
      'isolate n1',
      'put x lost --at n1 --as carl',
      'promote n2 --force',
      'heal',
      'put x new --at n2',
      'set sync=1',
      'wait caught-up',
      // n3 must continue its log from that of n2, so their hashes have to agree.
      'kill n3',
      'put x newest',
      'token export Alice > $DIR/alice.token',
    ],
    ask: [
      ['up'],
      ['wait caught-up'],
      ...['a', '名前', 'n', 'gone', 'x'].map((key) => [`get ${key} --read n3`, 'value'] as const),
      ['log n1 --after 0', 'at body writes'],
      ['log n3 --after 0 --shard 1', 'at body writes'],
      ['log --discarded', 'node at body writes'],
      [`expect 'First.exit = 0 and options.sync = "1"'`],
      ['token show Alice', 'token.shards counts'],
      ['token import tablet $DIR/alice.token', 'token.shards'],
      ['get a --as tablet --guarantee read-your-writes --read n1', 'value'],
      // A session that lost its number would get the answer of its first write again.
      ['incr n --as bob', 'value'],
      ['load stop l1', 'ops ok staleReads'],
      ['check l1 --as linearizable', 'verdict'],
      ['isolate n3'],
      ['disk n3 restore Before'],
      ['get a --read n3', 'value'],
      ['get x --read n3', 'value'],
      ['heal'],
      ['wait caught-up'],
      ['diff', 'state'],
    ],
  },
  {
    name: 'logical',
    make: [
      'up --nodes 2',
      ...table,
      'sink json:Copy',
      'log --cdc --limit 2 > $DIR/changes.ndjson',
      'put k 2',
    ],
    ask: [
      ['up'],
      ['log --cdc --after $CURSOR', 'cursor table old new'],
      ['sink json:Copy', 'applied'],
      ['sink json:Copy show', 'documents'],
      ['report -o $DIR/logical.html', 'clusters.operations clusters.acknowledgedWrites'],
      ...askTable,
    ],
  },
  ...['statement', 'wal', 'trigger'].map((name) => ({
    name,
    make: [`up --nodes 2 --log ${name}`, ...table],
    ask: [['up'] as const, ...askTable],
  })),
  {
    name: 'leaderless',
    make: [
      'up --mode leaderless --n 2 --w 2 --r 2 --sloppy on --tombstones keep --anti-entropy off --read-repair off',
      'put cart milk --as ann',
      'put cart eggs --as bob',
      'get cart --as ann',
      'put gone 1 --as ann',
      'del gone --as ann',
      'kill n3',
      // The replicas of h1 are n2 and n3.
      'put h1 hinted --at n2',
    ],
    ask: [
      ['up'],
      // Without repair, only the hint can bring h1 to n3.
      ['wait converged'],
      ['get cart', 'values siblings'],
      ['get gone', 'value'],
      ['put cart both --as ann'],
      ['get cart', 'values value'],
      ['diff', 'state'],
    ],
  },
  {
    name: 'multi-leader',
    make: [
      'up --mode multi-leader --nodes 2 --conflict record',
      'partition n1/n2',
      'put title A --at n1',
      'put title B --at n2',
      'heal',
      'incr likes --at n1',
      'edit cart add milk --at n1',
      'edit profile set city Oslo --at n1',
      'edit note insert end Hello --at n1',
      'wait converged',
    ],
    ask: [
      ['up'],
      ['conflicts', 'conflicts'],
      ['incr likes --at n2', 'value'],
      ['edit note insert end ! --at n2'],
      ['wait converged'],
      ...['title', 'likes', 'cart', 'profile', 'note'].map(
        (key) => [`get ${key} --read n1`, 'value'] as const,
      ),
    ],
  },
  {
    name: 'baseline',
    files: {
      'replab.yaml': 'nodes: 2\nsync: all\ninit: [schema.sql]\nsetup: replab incr setups\n',
      // A reset that loaded the file again would give another number.
      'schema.sql':
        'create table t (id integer primary key, n); insert into t values (1, random() % 1000000);',
    },
    make: ['up --file $DIR/replab.yaml', 'sql "update t set id = 2"', 'put later 1'],
    ask: [
      ['up --file $DIR/replab.yaml'],
      ...askBaseline,
      ['reset'],
      ...askBaseline,
      ['incr setups', 'value'],
      ['wait caught-up'],
      ['diff', 'state'],
    ],
  },
  {
    name: 'course',
    make: [
      'lab solve $DIR/behind.md --student Ada --from $DIR/typed.txt --out $DIR/ada.json',
      'lab run $DIR/behind.md --ci --keep',
    ],
    ask: [
      ['lab grade $DIR/ada.json --dir $DIR', 'files.student files.answers.verdict files.result'],
      ['report $RUN -o $DIR/lab.html', 'clusters.operations clusters.messages'],
    ],
  },
  {
    name: 'own-node',
    files: ownNode,
    make: [
      `up --nodes 2 --program 'node node.mjs'`,
      'put color red --at n0',
      'wait converged',
      'disk n1 save Before',
      'put color green --at n0',
      'wait converged',
      // Each node must get its own folder back, so the two differ.
      'kill n1',
      'put color blue --at n0',
    ],
    ask: [
      ['up'],
      ['get color --read n0', 'value'],
      ['get color --read n1', 'value'],
      ['put color white --at n1'],
      ['wait converged'],
      ['get color --read n0', 'value'],
      ['disk n1 restore Before'],
      ['get color --read n1', 'value'],
    ],
  },
  {
    name: 'challenges',
    files: ownNode,
    make: ['challenge one-node -- node node.mjs'],
    ask: [['challenge', 'next']],
  },
  {
    name: 'mysql',
    version: '8.4',
    make: [
      'up --engine mysql@8.4 --nodes 2',
      'sql "create table t (id int primary key, big bigint, note text)"',
      `sql "insert into t values (1, 9007199254740993, '名前')"`,
      'put k 1',
      'switchover n2',
      'wait caught-up',
      // n1 must fetch this write from the binary log of n2, which must lead again.
      'stop n1',
      'put k 2',
    ],
    ask: [
      ['up'],
      ['wait caught-up'],
      ['status', 'leaders.id'],
      ['get k --read n1', 'value'],
      [`sql "insert into t values (2, -1, 'later')"`],
      ['wait caught-up'],
      ['sql "select * from t order by id" --read n1', 'rows'],
      ['diff', 'state'],
    ],
  },
  {
    name: 'couchdb',
    version: '3.3',
    make: [
      `up --engine couchdb@3.3 --nodes 2 --anti-entropy off --election-timeout ${longLimit}`,
      'put cart milk --as ann',
      'put gone 1',
      'del gone',
      'kill n2',
      'put 名前 missed --at n1 --w 1',
    ],
    ask: [
      ['up'],
      ['repair'],
      ['wait converged'],
      ['get 名前 --replicas n2', 'value'],
      ['get gone', 'value'],
      // CouchDB refuses this write unless the session still has the revision.
      ['put cart eggs --as ann'],
      ['get cart', 'values value'],
      ['diff', 'state'],
    ],
  },
];
