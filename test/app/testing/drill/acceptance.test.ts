import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DrillAcceptor } from '../../../../src/app/testing/drill/acceptance.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';

const accepted = join(tempDir(), 'accepted.yaml');
const entry = (scenario: string, result: string, more = 'engine: postgres') =>
  `  - { scenario: ${scenario}, result: ${result}, reason: known, ${more} }\n`;

function open(entries: readonly string[], stores = ['postgres']) {
  writeFileSync(accepted, `version: 1\ndrill:\n${entries.join('')}`);
  return DrillAcceptor.open(fakeContext(), { stores, hideSecrets: String }, 'app', ['probe'], {
    accept: true,
    accepted,
    count: null,
    check: ['failed-reads'],
  });
}

test.for([
  ['crash', 'crashed', 'crashed', true],
  ['crash', 'never recovered', 'hangs', false],
  ['vanish', 'never recovered', 'hangs', true],
  ['follower-dies', 'hangs', 'never-recovered', true],
  ['vanish', 'hangs', 'crashed', false],
] as const)(
  'in %s, the entry "%s" accepts %s: %s, because only packet loss blurs the waits',
  async ([scenario, result, verdict, isAccepted]) => {
    const acceptor = await open([entry(scenario, result)]);
    expect(acceptor.mark({ scenario, verdict }).accepted).toEqual(
      isAccepted ? { reason: 'known' } : undefined,
    );
  },
);

test('the entry "lasting damage" accepts a server that needs the old leader, and no other that never recovers', async () => {
  const acceptor = await open([entry('crash', 'lasting damage')]);
  const run = { scenario: 'crash', verdict: 'never-recovered' };
  expect(acceptor.mark({ ...run, stuckAt: 'n1' }).accepted).toEqual({ reason: 'known' });
  expect(acceptor.review([{ ...run, stuckAt: 'n1' }]).gone).toEqual([]);
  expect(acceptor.mark(run).accepted).toBeUndefined();
});

test('the entry of another command gives only a note', async () => {
  const acceptor = await open([entry('crash', 'crashed', 'engine: postgres, command: other')]);
  expect(acceptor.mark({ scenario: 'crash', verdict: 'crashed' })).toEqual({
    scenario: 'crash',
    verdict: 'crashed',
    notes: ['accepted only for another command: other'],
  });
});

test('only a failure can be accepted', async () => {
  await expect(open([entry('crash', 'not decided')])).rejects.toThrow('There is no result "not decided"');
});

test.for([
  ['has recovered', { scenario: 'crash', verdict: 'recovered' }, [{ scenario: 'crash', result: 'crashed' }]],
  ['still fails', { scenario: 'crash', verdict: 'crashed' }, []],
  ['is not decided', { scenario: 'crash', verdict: 'not-decided' }, []],
  ['has not run', { scenario: 'restart', verdict: 'recovered' }, []],
  ['has run only on another store', { scenario: 'crash', store: 'redis', verdict: 'recovered' }, []],
] as const)('an entry is gone only after another verdict: its scenario %s', async ([, run, gone]) => {
  expect((await open([entry('crash', 'crashed')])).review([run]).gone).toEqual(gone);
});

test('the entry of a check is gone only if that check was on', async () => {
  const acceptor = await open([entry('lost-writes', 'lost writes'), entry('lost-writes', 'busy loop')]);
  expect(acceptor.review([{ scenario: 'lost-writes', verdict: 'recovered' }]).gone).toEqual([
    { scenario: 'lost-writes', result: 'busy loop' },
  ]);
});

test('a wrong count is not gone after a drill without --count', async () => {
  const acceptor = await open([entry('lose-reply', 'wrong count')]);
  expect(acceptor.review([{ scenario: 'lose-reply', verdict: 'recovered' }]).gone).toEqual([]);
});

test('--accept adds only new failures, and names the store if there are two', async () => {
  const acceptor = await open([entry('crash', 'crashed')], ['postgres', 'redis']);
  const runs = [
    { scenario: 'crash', store: 'postgres', verdict: 'crashed' },
    { scenario: 'crash', store: 'redis', verdict: 'recovered' },
    { scenario: 'vanish', store: 'redis', verdict: 'never-recovered' },
  ];
  expect(acceptor.save(runs)).toEqual({
    file: accepted,
    isSaved: true,
    added: [{ scenario: 'redis:vanish', result: 'never recovered' }],
    gone: [],
  });
});
