import { expect, test } from 'vitest';
import { parseNamedUrl } from '../../../../src/app/commands/clusters/env-option.ts';
import { buildUpstreamEnv } from '../../../../src/app/testing/drill/upstream-stores.ts';
import { readUpstream } from '../../../../src/app/testing/drill/upstream-address.ts';

const own = { REPLAB_CLUSTER: null, REPLAB_PROXY_HOST: '127.0.0.1', REPLAB_PROXY_PORT: '9' };
const postgres = 'postgres://app:p%40w@127.0.0.1:9/shop';

test.for([
  [
    'postgres://app:p%40w@127.0.0.1:5432/shop',
    ['REPLICA_URL=keep', 'A=postgresql+psycopg://'],
    {
      DATABASE_URL: postgres,
      A: postgres.replace('postgres', 'postgresql+psycopg'),
      ...{ PGHOST: '127.0.0.1', PGPORT: '9', PGUSER: 'app', PGPASSWORD: 'p@w', PGDATABASE: 'shop' },
    },
  ],
  [
    'redis://127.0.0.1:6379',
    [],
    {
      REDIS_URL: 'redis://127.0.0.1:9',
      REPLICA_URL: 'redis://127.0.0.1:9',
      REDIS_HOST: '127.0.0.1',
      REDIS_PORT: '9',
    },
  ],
  [
    '127.0.0.1:1433',
    ['A=port', 'B=host:port', 'C=nats://', 'D=text', 'OWN_PASSWORD=password', 'OWN_QUEUE=redis'],
    { A: '9', B: '127.0.0.1:9', C: 'nats://127.0.0.1:9', D: 'text' },
  ],
] as const)('the variables for %s with %j', ([given, named, expected]) => {
  expect(buildUpstreamEnv(readUpstream(given, {}), 9, named.map(parseNamedUrl))).toEqual({
    ...own,
    ...expected,
  });
});
