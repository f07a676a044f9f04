import { expect, test } from 'vitest';
import { findHome, listHomesUnder } from '../../../src/replication/multi-leader/homes.ts';
import { joinList, splitList } from '../../../src/replication/multi-leader/list-setting.ts';
import { multiLeader } from '../../../src/replication/multi-leader/mode.ts';
import { findSettingsMistake, handlerPathIn } from '../../../src/replication/multi-leader/settings.ts';
import { settingsOf } from './changes.ts';

const nodes = ['n1', 'n2', 'n3'];
const regions = { n1: 'eu', n2: 'eu', n3: 'us' };

test.for([
  [
    'topology',
    ['circular', 'star', 'star:eu', 'eu:us,us:eu'],
    ['ring', 'circular:eu', 'star:eu:us', 'eu:us,us'],
  ],
  ['conflict', ['merge', 'custom=a.js'], ['custom', 'custom=', 'newest']],
  ['homes', ['none', 'alice:eu,a:b:us'], ['alice', 'alice:eu,']],
  ['offline', ['none', 'eu,n3'], ['', 'eu us']],
  ['forward-after', ['off', '1ms'], ['on', '0ms']],
] as const)('the option %s takes %j, and not %j', ([option, valid, invalid]) => {
  const { check } = multiLeader.options.find(({ name }) => name === option)!;
  expect([...valid, ...invalid].filter((text) => check(text, nodes) === null)).toEqual(valid);
});

test.for([
  [{ topology: 'star:n2', offline: 'us,n1', homes: 'a:eu,b:-7' }, null],
  [{ topology: 'eu:us,n3:n1' }, null],
  [{ 'loop-guard': 'off', topology: 'circular' }, null],
  [{ 'loop-guard': 'off' }, 'loop-guard: off needs topology=circular'],
  [{ eager: 'on', conflict: 'priority' }, null],
  [{ eager: 'off', conflict: 'merge' }, null],
  [{ eager: 'on', conflict: 'merge' }, 'eager: on needs a policy that picks a winner'],
  [{ topology: 'star:ap' }, 'topology: "ap" is no node and no region with nodes; use one of eu, us'],
  [{ offline: 'eu,n4' }, 'offline: "n4" is no node'],
  [{ homes: 'a:ap' }, 'homes: "ap" is no node'],
  [{ topology: 'eu:us,n1:n2' }, 'topology: n1:n2 connects a region with itself'],
] as const)('the mistake in %j is %j', ([options, mistake]) => {
  expect(findSettingsMistake(options, nodes, regions)).toEqual(mistake && expect.stringContaining(mistake));
});

test.for(['none', 'star'])('a region cannot be named %s', (name) => {
  expect(findSettingsMistake({}, nodes, { n2: name })).toBe(
    `${name} is the value of a setting in this mode, so a region cannot have this name`,
  );
});

test('names of regions are not checked while the regions are not known', () => {
  expect(findSettingsMistake({ offline: 'eu' }, nodes)).toBeNull();
});

test.for([
  ['all-to-all', 'n1:n2 n1:n3 n2:n1 n2:n3 n3:n1 n3:n2'],
  ['circular', 'n1:n2 n2:n3 n3:n1'],
  ['star', 'n1:n2 n1:n3 n2:n1 n3:n1'],
  ['star:n2', 'n1:n2 n2:n1 n2:n3 n3:n2'],
  ['n3:n1,n1:n2', 'n1:n2 n3:n1'],
])('the topology %s has the edges %s', ([topology, edges]) => {
  expect(
    settingsOf({ topology: topology! })
      .edges.map(({ from, to }) => `${from}:${to}`)
      .join(' '),
  ).toBe(edges);
});

test('only custom= names a handler, and only record has siblings', () => {
  const policies = ['custom=a=b.js', 'lww-wall', 'record'];
  expect(policies.map((conflict) => handlerPathIn({ conflict }))).toEqual(['a=b.js', null, null]);
  expect(policies.map((conflict) => multiLeader.hasSiblings({ conflict }))).toEqual([false, false, true]);
});

test('the empty list is `none`', () => {
  expect([joinList([]), joinList(['eu', 'us']), splitList('none')]).toEqual(['none', 'eu,us', []]);
});

test('M10: the longest prefix decides the home, and other keys have the home of their user', () => {
  const settings = settingsOf({ homes: 'a:n1,ab:n2,abc:-7' });
  expect(['ax', 'abx', 'abcx'].map((key) => findHome(settings, key))).toEqual(['n1', 'n2', '-']);
  expect(settings.homes.get('abc')).toBe('-');
  expect(nodes).toContain(findHome(settings, 'bob'));
  expect(findHome(settings, 'bob/cart')).toBe(findHome(settings, 'bob'));
  expect(['abx', 'bob/', 'bob'].map((prefix) => listHomesUnder(settings, prefix))).toEqual([
    ['n2'],
    [findHome(settings, 'bob')],
    nodes,
  ]);
});
