import { expect, test } from 'vitest';
import { noVersions } from '../../../src/replication/leaderless/siblings.ts';
import { get, put, siblings } from './requests.ts';
import { key, Solo, threeNodes, version } from './solo.ts';

const write = { ...put(key, 'v'), client: 'ann' };
const sloppy = { sloppy: 'on', 'sloppy-reads': 'on', w: 'all' };
const regions = { n1: 'eu', n2: 'us', n3: 'eu', n4: 'us', n5: 'us' };

test.for([
  ['the next node in the rendezvous order', '2', ['n2'], 'hint n3'],
  ['not suspected itself', '2', ['n2', 'n3'], 'hint n4'],
  ['in the region of its home, if n is per region', 'eu:1,us:1', ['n2'], 'hint n4'],
] as const)('a stand-in is %s', ([, n, suspects, sent]) => {
  const node = new Solo('n1', { ...sloppy, n }, { regions });
  node.suspect(...suspects);
  node.ask(write);
  expect(node.news()).toEqual([sent]);
});

test('a silent stand-in is asked again, and replaced once it is suspected', () => {
  const node = new Solo('n1', { ...sloppy, n: '2' });
  node.suspect('n2');
  node.ask(write);
  node.pass(600);
  expect(node.news()).toEqual(['hint n3', 'hint n3']);
  node.suspect('n3');
  expect(node.news()).toEqual(['hint n4']);
  node.confirm('n4');
  expect(node.outcomes).toMatchObject([{ holders: ['n1'], standIns: [{ node: 'n4', home: 'n2' }] }]);
});

test('each stand-in counts for one home', () => {
  const node = new Solo('n1', sloppy);
  node.suspect('n2', 'n3');
  node.ask(write);
  expect(node.news()).toEqual(['hint n4', 'hint n5']);
  node.confirm('n4');
  node.pass(500);
  expect([node.news(), node.outcomes]).toEqual([['hint n5'], []]);
});

test('a home that has confirmed a write needs no stand-in when it is suspected later', () => {
  const node = new Solo('n1', sloppy);
  node.ask(write);
  node.confirm('n2');
  node.news();
  node.suspect('n2');
  node.pass(100);
  expect(node.news()).toEqual(['store n3']);
});

test('a stand-in that makes a write keeps it as a hint, although another node comes first', () => {
  const node = new Solo('n5', { sloppy: 'on', n: '1' });
  node.suspect('n1');
  node.ask(write);
  expect(node.outcomes).toMatchObject([{ type: 'ok', copies: 0, standIns: [{ node: 'n5', home: 'n1' }] }]);
  expect([node.status.keys, node.status.hints.held]).toEqual([0, { n1: 1 }]);
  node.configure({ 'sloppy-reads': 'on' });
  node.ask(get(key));
  expect(node.sent).toMatchObject([{ class: 'fetch', to: 'n2', hints: true }]);
});

test('a sloppy read does not count a stand-in while enough homes may still answer', () => {
  const node = new Solo('n1', sloppy);
  node.suspect('n3');
  node.ask(get(key));
  expect(node.news()).toEqual(['fetch n2', 'fetch n4']);
  node.show('n4', noVersions);
  expect(node.outcomes).toEqual([]);
  node.show('n2', version('n2', 1, 'v'));
  expect(node.outcomes).toMatchObject([{ ...siblings('v'), holders: ['n1', 'n2'] }]);
});

test.for(['async', 'sync'])('a sloppy read with read-repair=%s joins the hints of stand-ins', (repair) => {
  const node = new Solo('n4', { ...sloppy, 'read-repair': repair });
  node.receive(version('n1', 1, 'own'), { home: 'n1' });
  node.suspect(...threeNodes);
  node.ask(get(key));
  node.news();
  node.pass(500);
  expect([node.news(), node.outcomes]).toEqual([['fetch n5'], []]);
  node.show('n5', version('n2', 1, 'other'));
  expect(node.outcomes).toMatchObject([{ ...siblings('own', 'other'), copies: 0 }]);
});

test('a list of the versions at each home asks no stand-in', () => {
  const node = new Solo('n1', sloppy);
  node.suspect('n3');
  node.ask({ op: { kind: 'versions', key } });
  expect(node.news()).toEqual(['fetch n2']);
});
