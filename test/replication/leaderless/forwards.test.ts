import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { put } from './requests.ts';
import { key, Solo, threeNodes } from './solo.ts';

const write = { ...put(key, 'v'), client: 'ann' };
const refusal = { type: 'refused', code: 'unavailable', detail: 'of a home' };

describe('a node without the key', () => {
  test.for([
    ['the first home', {}, null, 'n1'],
    ['a home that it has heard', { silent: ['n1'] }, null, 'n2'],
    ['a home that it does not suspect', {}, ['n1'], 'n2'],
    ['a home in its own region', { regions: { n1: 'us', n2: 'us', n3: 'eu', n4: 'eu' } }, null, 'n3'],
  ] as const)('forwards a write to %s, with four fifths of the time', ([, cluster, suspects, to]) => {
    const node = new Solo('n4', { sloppy: 'on' }, cluster);
    if (suspects !== null) node.suspect(...suspects);
    node.ask(write);
    expect(node.sent).toMatchObject([{ class: 'forward', to, request: write, withinMs: 4000 }]);
  });

  test('refuses a write if it suspects all homes', () => {
    const node = new Solo('n4');
    node.suspect(...threeNodes);
    const detail = 'n4 hears no replica of the key: they are on n1, n2 and n3';
    expect(node.read(write)).toEqual({ ...refusal, detail, suspects: threeNodes });
  });

  test.for([
    { type: 'ok', copies: 2 },
    { type: 'refused', code: 'too-many-siblings' },
    { type: 'unknown', code: 'not-replicated' },
  ])('passes the outcome $type on once, and tries no other home', (outcome) => {
    const node = new Solo('n4');
    node.ask(write);
    node.reply('n1', { class: 'forwarded', outcome });
    node.reply('n1', { class: 'forwarded', outcome });
    expect([node.news(), node.outcomes]).toEqual([['forward n1'], [outcome]]);
  });

  test('tries each unsuspected home once after `unavailable`, and passes the last refusal on', () => {
    const node = new Solo('n4');
    node.suspect('n2');
    node.ask(write);
    for (const home of ['n1', 'n3']) node.reply(home, { class: 'forwarded', outcome: refusal });
    expect([node.news(), node.outcomes]).toEqual([['forward n1', 'forward n3'], [refusal]]);
  });

  test('does not forward a write that was forwarded to it', () => {
    const node = new Solo('n4');
    forward(node, 1, { disk: diskOf('n4') });
    const detail = 'n4 has no replica of the key, and cannot stand in for one';
    expect(node.sent).toMatchObject([{ class: 'forwarded', to: 'n5', outcome: { ...refusal, detail } }]);
  });
});

/** n5 forwards a write that is meant for the first replica of n1. Returns whether the node acts on it. */
function forward(node: Solo, number: number, meantFor = {}, sender = {}): boolean {
  const incarnation = { disk: diskOf('n1'), boot: 1, startedAt: 0, ...meantFor };
  const id = `f${number}`;
  node.hear('n5', { class: 'forward', id, number, for: incarnation, request: write, withinMs: 99 }, sender);
  return node.news().length > 0;
}

describe('a home', () => {
  test.for([
    ['takes the next forwarded write', 8, {}, {}, true],
    ['takes an earlier one that comes late', 6, {}, {}, true],
    ['ignores a duplicate', 7, {}, {}, false],
    ['takes the same number from a new process', 7, {}, { boot: 2 }, true],
    ['takes the same number from a new disk', 7, {}, { disk: diskOf('n5', 2) }, true],
    ['ignores a write for another of its processes', 8, { boot: 2 }, {}, false],
    ['ignores a write for another replica of its process', 8, { startedAt: 5 }, {}, false],
  ] as const)('%s', ([, number, meantFor, sender, isTaken]) => {
    const node = new Solo('n1');
    forward(node, 7);
    expect(forward(node, number, meantFor, sender)).toBe(isTaken);
  });

  test('remembers 1024 forwarded writes of a node, and ignores all that are older', () => {
    const node = new Solo('n1');
    node.fill();
    for (let number = 3; number < 3 + 1024; number += 1) forward(node, number);
    expect([2, 3, 1, 2000].map((number) => forward(node, number))).toEqual([true, false, false, true]);
  });

  test('meets local-quorum in the region of the node that the client has asked', () => {
    const regions = { n1: 'eu', n2: 'us', n3: 'eu', n4: 'eu', n5: 'us' };
    const node = new Solo('n1', { n: 'eu:1,us:1', w: 'local-quorum' }, { regions });
    forward(node, 1);
    expect(node.sent).toMatchObject([{ class: 'store', to: 'n2' }]);
    node.confirm('n2');
    expect(node.news()).toEqual(['forwarded n5']);
  });
});
