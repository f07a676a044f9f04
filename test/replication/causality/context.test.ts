import { expect, test } from 'vitest';
import {
  coversContext,
  formatContext,
  joinContexts,
  namedVersions,
  parseClock,
  parseContext,
} from '../../../src/replication/causality/context.ts';

function contextOf(seen: string, hidden = '-', key = 'x'): string {
  return formatContext(key, { clusterId: 'c1', seen: parseClock(seen)!, hidden: parseClock(hidden)! });
}

/** The tag of the key x, and the cluster. */
const prefix = contextOf('-').split('/')[0]!;

test.for([
  { seen: '-', hidden: '-', text: '-' },
  { seen: 'n2:7,n1:5', hidden: 'n1:5', text: 'n1:5,n2:7' },
  { seen: 'n1:5', hidden: 'n1:6', text: 'n1:5/n1:6' },
])('a context that has seen $seen and hides $hidden ends in $text', ({ seen, hidden, text }) => {
  expect(contextOf(seen, hidden)).toBe(`${prefix}/${text}`);
  expect(parseContext('x', `${prefix}/${text}`)).toEqual({
    clusterId: 'c1',
    seen: parseClock(seen),
    hidden: text.includes('/') ? parseClock(hidden) : [],
  });
});

test.for(['', 'n1', 'n1:0', 'x:1', 'n1:1,n1:2', 'n1:1/n1', 'n1:1/n1:2/n1:3'])(
  'a context does not end in %j',
  (text) => {
    expect(parseContext('x', `${prefix}/${text}`)).toBeNull();
  },
);

test('a context is valid only for its key', () => {
  expect(parseContext('x', contextOf('n1:5', '-', 'y'))).toBeNull();
});

test.for([
  [contextOf('n1:5,n2:7', 'n3:1'), 'n1:5, n2:7'],
  [contextOf('-'), '-'],
  ['rev:', '-'],
  ['other', null],
] as const)('the context %s names the versions %s', ([text, named]) => {
  expect(namedVersions('x', text)).toBe(named);
});

test.for([
  [contextOf('n1:5', 'n3:1'), contextOf('n1:1,n2:7', 'n3:2'), contextOf('n1:5,n2:7', 'n3:2')],
  ['rev:1-a', 'rev:2-b', 'rev:2-b'],
  ['other', contextOf('n1:5'), contextOf('n1:5')],
  [contextOf('n1:5'), 'other', contextOf('n1:5')],
] as const)('the join of %s and %s is %s', ([a, b, joined]) => {
  expect(joinContexts('x', a, b)).toBe(joined);
});

test('an answer covers an earlier context only if it also shows the hidden versions', () => {
  const answers = ['n1:4,n2:1', 'n1:5', 'n1:5,n2:1'];
  expect(answers.map((seen) => coversContext('x', contextOf(seen), contextOf('n1:5', 'n2:1')))).toEqual([
    false,
    false,
    true,
  ]);
});
