import { expect, test } from 'vitest';
import { actorOf, formatActor, parseActor } from '../../../src/replication/causality/actor.ts';
import { parseClock } from '../../../src/replication/causality/context.ts';
import {
  countLacking,
  formatCounters,
  includesClock,
  joinClocks,
  meetClocks,
  sameDot,
} from '../../../src/replication/causality/version-vector.ts';

const clock = (text: string) => parseClock(text)!;

test.for([
  { a: 'n1:2', b: 'n1:2', join: 'n1:2', meet: 'n1:2', lacks: 0 },
  { a: 'n1:2,n2:1', b: 'n1:1', join: 'n1:2,n2:1', meet: 'n1:1', lacks: 0 },
  { a: '-', b: 'n1:3', join: 'n1:3', meet: '', lacks: 3 },
  { a: 'n1:2,n2:1', b: 'n1:1,n2:4', join: 'n1:2,n2:4', meet: 'n1:1,n2:1', lacks: 3 },
  { a: 'n2:5,n4:1', b: 'n1:1,n3:2,n5:3', join: 'n1:1,n2:5,n3:2,n4:1,n5:3', meet: '', lacks: 6 },
])('$a and $b have the join $join and the meet $meet, in either order', ({ a, b, join, meet, lacks }) => {
  for (const [one, other] of [
    [a, b],
    [b, a],
  ] as const) {
    expect(formatCounters(joinClocks(clock(one), clock(other)))).toBe(join);
    expect(formatCounters(meetClocks(clock(one), clock(other)))).toBe(meet);
  }
  expect([countLacking(clock(a), clock(b)), includesClock(clock(a), clock(b))]).toEqual([lacks, lacks === 0]);
});

test('a join that adds nothing returns the vector that includes the other', () => {
  const [more, less] = [clock('n1:2,n2:1'), clock('n1:1')];
  expect(joinClocks(more, less)).toBe(more);
  expect(joinClocks(less, more)).toBe(more);
});

test('two dots are the same only with the same actor and counter', () => {
  const dot = { actor: 1, counter: 2 };
  const others = [{ ...dot }, { ...dot, actor: 2 }, { ...dot, counter: 1 }];
  expect(others.map((other) => sameDot(dot, other))).toEqual([true, false, false]);
});

test.for([
  ['n2', actorOf(2, 0)],
  ['3@n2.2', actorOf(1026, 3)],
] as const)('the actor %s is printed and parsed', ([text, actor]) => {
  expect([formatActor(actor), parseActor(text)]).toEqual([text, actor]);
});

test.for(['', 'x', '0@n2', '3@'])('%j is no actor', (text) => {
  expect(parseActor(text)).toBeNull();
});
