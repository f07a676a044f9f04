import { describe, expect, test } from 'vitest';
import { route } from '../../../src/app/cli/route.ts';
import { replab } from '../../../src/app/main/replab.ts';

describe('route', () => {
  test.for([
    [['put', 'x', '1'], { kind: 'command', name: 'put', words: ['x', '1'] }],
    [
      ['-c', 't1', '--json', 'put', 'x', '1'],
      { kind: 'command', name: 'put', words: ['-c', 't1', '--json', 'x', '1'] },
    ],
    [['--cluster=t1', '-ct1', 'ls'], { kind: 'command', name: 'ls', words: ['--cluster=t1', '-ct1'] }],
    [['-c', 'put', 'get', 'x'], { kind: 'command', name: 'get', words: ['-c', 'put', 'x'] }],
    [[], { kind: 'welcome' }],
    [['--help'], { kind: 'help', command: null, isFull: false }],
    [['help'], { kind: 'help', command: null, isFull: false }],
    [['help', '--all'], { kind: 'help', command: null, isFull: true }],
    [['help', 'replica', 'lag'], { kind: 'search', query: 'replica lag' }],
    [['help', 'put'], { kind: 'help', command: 'put', isFull: true }],
    [['put', 'x', '--help'], { kind: 'help', command: 'put', isFull: false }],
    [['put', '-h'], { kind: 'help', command: 'put', isFull: false }],
    [['put', '--', '--help', '1'], { kind: 'command', name: 'put', words: ['--', '--help', '1'] }],
    [['--version'], { kind: 'command', name: 'version', words: [] }],
    [['-V', '--json'], { kind: 'command', name: 'version', words: ['--json'] }],
  ] as const)('%j', ([argv, expected]) => {
    expect(route(replab, argv)).toEqual(expected);
  });

  test('help of a topic, or of the nearest', () => {
    expect(() => route(replab, ['regions'])).toThrow(/no command "regions". Did you mean help regions\?/);
    expect(route(replab, ['help', 'regions'])).toMatchObject({ kind: 'topic', topic: { name: 'regions' } });
    expect(route(replab, ['help', 'stale', 'reads'])).toMatchObject({ topic: { name: 'stale-reads' } });
    expect(route(replab, ['help', 'Log_Kinds'])).toMatchObject({ topic: { name: 'log-kinds' } });
    expect(route(replab, ['help', 'docs/drills.md'])).toMatchObject({ topic: { name: 'drills' } });
    expect(() => route(replab, ['help', 'put', '--json'])).toThrow('has no option --json');
  });

  test.for([
    ['sttus', /no command "sttus". Did you mean status\?/],
    ['pormote', /Did you mean promote\?/],
    ['delete', /Did you mean del\?/],
    ['frobnicate', /no command "frobnicate"\.$/],
    ['-v', /Did you mean --version\?/],
    ['--loud', /no option --loud before/],
  ] as const)('%s is usage', ([word, message]) => {
    expect(() => route(replab, [word])).toThrow(message);
  });
});
