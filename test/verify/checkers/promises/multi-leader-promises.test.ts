import { expect, test } from 'vitest';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { multiLeaderPromises } from '../../../../src/verify/checkers/promises/multi-leader/promises.ts';
import type { RecordedLoad } from '../../../../src/verify/checkers/promises/promise.ts';

const setup = {
  mode: 'multi-leader',
  shards: 1,
  writers: [['n1', 'n2']],
  roles: [],
  down: [],
  troubles: [],
  read: 'nearest',
  guarantees: [],
};
const onEngine = { ...setup, engine: 'mariadb', options: {} };
const claims = [
  'causal',
  'causal-convergence',
  'read-your-writes',
  'lost-writes',
  'convergence',
  'staleness',
] as const;

test.for<readonly [ModeOptions, Partial<RecordedLoad>, string]>([
  [{}, {}, 'causal causal-convergence read-your-writes convergence'],
  [{}, { sessionsStayed: false }, 'convergence'],
  [{ causal: 'off' }, { model: 'set' }, 'read-your-writes lost-writes convergence'],
  [{ conflict: 'record' }, { sessionsStayed: false }, 'lost-writes convergence'],
  [{ conflict: 'record' }, { happened: [{ name: 'reset', node: null, fields: {} }] }, ''],
  [{ conflict: 'lww-wall' }, {}, 'convergence'],
  [{ conflict: 'priority', eager: 'on' }, {}, ''],
  [{}, { setup: onEngine }, ''],
  [
    {},
    { setup: { ...onEngine, engine: 'couchdb' }, model: 'multi-value-register' },
    'lost-writes convergence',
  ],
  [{}, { setup: onEngine, model: 'set' }, 'read-your-writes lost-writes convergence'],
  [{}, { setup: onEngine, model: 'set', happened: [{ name: 'skipped', node: 'n2', fields: {} }] }, ''],
])('%j with %j promises: %s', ([options, more, expected]) => {
  const promiseOf = multiLeaderPromises.of({
    setup: { ...setup, options },
    nodes: ['n1', 'n2'],
    model: 'register',
    happened: [],
    sessionsStayed: true,
    ...more,
  });
  expect(claims.filter((claim) => promiseOf(claim).state === 'promised').join(' ')).toBe(expected);
});
