import { expect, test } from 'vitest';
import { Deletions } from '../../../src/replication/causality/deletions.ts';
import { listRevisionValues, sortRevisions } from '../../../src/replication/causality/revisions.ts';

/**
 * Plays the changes of one key at each server. A leaf is the path to it, with a letter for each revision and `x` for a
 * deletion: `ab,ax` are an update and a deletion of the revision `a`.
 */
function listBriefs(servers: readonly string[]): readonly (string | undefined)[] {
  const all = new Deletions();
  for (const changes of servers) {
    const own = new Deletions();
    let before: Parameters<Deletions['noteChange']>[2];
    for (const change of changes.split(' ')) {
      const revisions = change.split(',').map((path) => {
        const [id, ...replaces] = Array.from(path, (_, i) => `${i + 1}-${path.slice(0, i + 1)}`).toReversed();
        return { id: id!, replaces, value: path.endsWith('x') ? null : path };
      });
      const leaves = sortRevisions(revisions);
      own.noteChange('key', leaves, before);
      before = { revs: leaves.map(({ id }) => id), values: listRevisionValues(leaves).length };
    }
    all.merge(own.verdicts);
  }
  return all.listNotes().map(({ brief }) => brief);
}

const lost = ['at least 1 write is lost'];
const unclear = ['1 deletion may be lost'];

test.for([
  ['an update beats a deletion', ['a ax ax,ab', 'a ab ax,ab'], lost],
  ['the key is deleted again after that', ['ax,ab ax,abx'], lost],
  ['a key is deleted and created again', ['a ax axb'], []],
  ['a conflict is resolved', ['ab,ac abd,acx abde,acx', 'ab abd,acx'], []],
  [
    'siblings are deleted, and the key is created again',
    ['ab,ac abx,acx abxd,acx', 'a abx,acx abxd,acx'],
    [],
  ],
  ['no probe has seen the siblings', ['a ab,acx'], unclear],
  ['only another server than the deleting one had the siblings', ['ac acx ab,acx', 'ab,ac ab,acx'], unclear],
  ['a sibling is deleted and updated', ['ab,ac ab,acx,acd'], unclear],
] as const)('the notes if %s', ([, servers, briefs]) => {
  expect(listBriefs(servers)).toEqual(briefs);
});
