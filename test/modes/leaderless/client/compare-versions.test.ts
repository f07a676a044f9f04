import { expect, test } from 'vitest';
import { compareVersions, type ReadNode } from '../../../../src/modes/leaderless/client/compare-versions.ts';
import {
  noVersions,
  writeVersion,
  type KeyVersions,
} from '../../../../src/replication/leaderless/siblings.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { formatPosition } from '../../../../src/replication/log/position.ts';
import type { VersionVector } from '../../../../src/replication/causality/version-vector.ts';
import { placeOn } from '../../../replication/leaderless/placed.ts';

/** A write that n1 made. */
function written(old: KeyVersions, counter: number, value: string | null, context: VersionVector = []) {
  return writeVersion(old, { actor: diskOf('n1'), counter, wall: counter, value }, context, 'dotted');
}

const milk = written(noVersions, 1, 'milk');
const both = written(milk, 2, 'eggs');
const deleted = written(both, 3, null, both.clock);

/** The lines that a screen shows: key, nodes, and their versions. */
function linesOf(read: readonly ReadNode[], n = 3): readonly string[] {
  const { placed = [] } = compareVersions(
    read,
    placeOn(
      read.map(({ node }) => node),
      n,
    ),
  );
  return placed.flatMap(({ key, holdings }) =>
    holdings.map(({ nodes, isBehind, versions }) => {
      const shown = versions.map(({ at, value }) => `${formatPosition(at)}=${value ?? 'deleted'}`);
      return `${key} ${nodes.join(',')}${isBehind ? ' behind' : ''}: ${shown.join(' ')}`;
    }),
  );
}

const read = (contents: Readonly<Record<string, Readonly<Record<string, KeyVersions>> | string>>) =>
  Object.entries(contents).map(([node, keys]): ReadNode => ({
    node,
    contents: typeof keys === 'string' ? keys : { keys: new Map(Object.entries(keys)) },
  }));

test('keys that differ are listed with what each node has of them, and no others', () => {
  const nodes = read({ n1: { a: both, b: milk }, n2: { a: both, b: milk }, n3: { a: milk, b: milk } });
  expect(linesOf(nodes)).toEqual(['a n1,n2: 0@n1/1=milk 0@n1/2=eggs', 'a n3 behind: 0@n1/1=milk']);
});

test('a node without the key, and one that missed its deletion, are behind', () => {
  const nodes = read({ n1: { a: deleted }, n2: { a: both }, n3: {} });
  expect(linesOf(nodes)).toEqual([
    'a n1: 0@n1/3=deleted',
    'a n2 behind: 0@n1/1=milk 0@n1/2=eggs',
    'a n3 behind: ',
  ]);
});

test('where all agree, all keys are listed, unless there are many', () => {
  const few = { a: milk, b: both };
  expect(linesOf(read({ n1: few, n2: few, n3: few }))).toEqual([
    'a n1,n2,n3: 0@n1/1=milk',
    'b n1,n2,n3: 0@n1/1=milk 0@n1/2=eggs',
  ]);
  const many = Object.fromEntries(Array.from({ length: 101 }, (_, i) => [`k${i}`, milk]));
  expect(linesOf(read({ n1: many, n2: many, n3: many }))).toEqual([]);
});

test('nodes that do not keep the key, or do not answer, are left out', () => {
  const nodes = read({ n1: { a: milk }, n2: { a: milk }, n3: { a: milk }, n4: 'it is killed' });
  const [line = ''] = linesOf(nodes, 2);
  expect(line).toMatch(/^a n\d(,n\d)?: /);
  expect(line).not.toContain('n4');
});
