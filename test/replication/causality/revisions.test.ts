import { expect, test } from 'vitest';
import { compareOwnCopies } from '../../../src/cluster/client/servers/diff-revisions.ts';
import { namedVersions } from '../../../src/replication/causality/context.ts';
import {
  describeSiblings,
  formatRevisionContext,
  joinRevisions,
  listLiveIds,
  parseRevisionContext,
  sortRevisions,
  type Revision,
} from '../../../src/replication/causality/revisions.ts';

/** `2-b=x<1-a` is the revision 2-b with the value x, which replaces 1-a. Without a value it is a deletion. */
function revision(text: string): Revision {
  const [own = '', ...replaces] = text.split('<');
  const [id = '', value = null] = own.split('=');
  return { id, value, replaces };
}

const leaves = (text: string) => text.split(' ').filter(Boolean).map(revision);
const ids = (all: readonly Revision[]) => all.map(({ id }) => id).join(' ');

test('a value beats a deletion, then the longer history wins, then the higher hash', () => {
  expect(ids(sortRevisions(leaves('10-b=x 11-f 9-f=x 10-a=x')))).toBe('11-f 9-f 10-a 10-b');
  expect(ids(sortRevisions(leaves('10-a=x 10-b=x')))).toBe('10-a 10-b');
});

test('only leaves with a value are live', () => {
  expect(listLiveIds(leaves('2-a=x 2-b 2-c='))).toEqual(['2-a', '2-c']);
});

test('the note on siblings agrees with their number', () => {
  expect([1, 2].map(describeSiblings)).toEqual([
    'at least 1 key has siblings',
    'at least 2 keys have siblings',
  ]);
});

test('a join drops ancestors, and keeps siblings and deletions', () => {
  const copies = ['1-a=old', '3-c<2-b<1-a', '2-d=other<1-a', '', '2-d=other<1-a'];
  expect(ids(joinRevisions(copies.map(leaves)))).toBe('3-c 2-d');
});

test('a context keeps any id that a client has chosen, and is no version vector', () => {
  const chosen = ['1-a,b/c%', '2-é', '3-7051cbe5'];
  expect(parseRevisionContext(formatRevisionContext(chosen))).toEqual(chosen);
  expect(namedVersions('x', formatRevisionContext(['1-0a1b2c', '2-7051cbe5']))).toBe('1-0a1b, 2-7051');
  expect(['3fa2c01d9e/n1:5', 'rev:1-%', 'rev:1-%ff', 'rev:x'].map(parseRevisionContext)).toEqual([
    null,
    null,
    null,
    null,
  ]);
  expect(parseRevisionContext('ref:1-a')).toBeNull();
});

function diff(...own: readonly (string | null)[]) {
  const members = own.map((_, i) => `n${i + 1}`);
  const copies = new Map(
    own.flatMap((text, i) => (text === null ? [] : [[members[i]!, leaves(text)] as const])),
  );
  const keys = [{ key: 'x', isCatalog: false, copies, joined: joinRevisions([...copies.values()]) }];
  const unread = new Map(members.filter((id) => !copies.has(id)).map((id) => [id, 'it is killed']));
  return compareOwnCopies(members, { keys, unread }).nodes.map(({ state }) => state);
}

test.for([
  [['1-a=x', '1-a=x', null], 'equal equal unknown'],
  [['2-b=y<1-a', '1-a=x', ''], 'equal behind behind'],
  // Equal values are not enough, because the next write must name the revision.
  [['2-b=x<1-a', '1-a=x'], 'equal behind'],
  [['2-b<1-a', ''], 'equal behind'],
  [['1-a=x', '1-b=y'], 'behind behind'],
  [['1-a=x', '1-a=y'], 'diverged equal'],
] as const)('the copies %j are %s', ([own, states]) => {
  expect(diff(...own).join(' ')).toBe(states);
});
