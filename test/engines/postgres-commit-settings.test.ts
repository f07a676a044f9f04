import { expect, test } from 'vitest';
import type { ServerView } from '../../src/cluster/servers/server.ts';
import { readCommitSettings } from '../../src/engines/postgres/commit-settings.ts';

function read(column: object, isAttached = false) {
  const plain = { level: 'on', names: '', standbys: [], readOnlyDefaults: [], isServerReadOnly: false };
  const view = { endpoint: { user: 'app', database: 'shop' }, isAttached } as ServerView;
  return readCommitSettings(JSON.stringify({ ...plain, ...column }), view);
}

test.for([
  ['gone', []],
  ['ANY 1 ("N2", n3)', ['n2']],
  ['*', ['n2']],
] as const)('a standby whose state is hidden counts only if "%s" names it', ([names, connected]) => {
  const { syncRule } = read({ names, standbys: [{ name: 'n2', counts: null }] });
  expect(syncRule).toMatchObject({ needed: 1, connected });
});

test.for([
  [{ database: 'shop', role: null }, false, true],
  [{ database: 'other', role: null }, false, false],
  [{ database: null, role: 'app' }, false, true],
  [{ database: null, role: 'app' }, true, false],
] as const)(
  'the read-only default of %j, attached %s, refuses writes: %s',
  ([scope, isAttached, refuses]) => {
    const { refusal } = read({ readOnlyDefaults: [{ ...scope, isOn: true }] }, isAttached);
    expect(refusal !== undefined).toBe(refuses);
  },
);

test("the name of an attached standby is not taken for a node's id", () => {
  const { syncRule } = read({ names: 'n2', standbys: [{ name: 'n2', counts: true }] }, true);
  expect(syncRule!.connected).toEqual(['standby n2']);
});

test('a read-only database may still have a role that writes', () => {
  const readOnlyDefaults = [
    { database: null, role: 'writer', isOn: false },
    { database: 'shop', role: null, isOn: true },
  ];
  expect(read({ readOnlyDefaults }, true).refusal).toMatchObject({ isUncertain: true });
});
