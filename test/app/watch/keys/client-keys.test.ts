import { expect, test } from 'vitest';
import { chooseLoadCommand } from '../../../../src/app/watch/keys/client-keys.ts';
import { frameOf } from '../../../../src/app/watch/frame.ts';
import { renderFrame } from '../../../../src/app/watch/watch-screen.tsx';
import { kindOf } from '../../../support/kinds.ts';
import { healthy, told } from '../story.ts';

/** The words of the last command that these keys run. A string is typed, and a list names special keys. */
function runKeys(...keys: readonly (string | readonly string[])[]): string {
  const model = told([healthy(12, 10, 0)], { view: 'map' });
  const effect = keys.flatMap((some) => Array.from(some, (key) => model.press(key))).at(-1);
  return effect?.kind === 'run' ? effect.words.join(' ') : 'nothing';
}

const enter = ['enter'];

test.for([
  ['put city Oslo --at n1 --as alice', ['w', enter]],
  ['put city Lima --at n2 --as bob', ['w', enter, ['right'], 'w', enter]],
  ['get city --at n11 --as alice2', [['end', 'left'], 'v']],
  ['get seat --at n1 --as alice', ['w', ['ctrl-w', 'ctrl-w'], 'seat 1', enter, 'v']],
  ["put it's mine Lima --at n1 --as alice", [`:put "it's mine" Oslo`, enter, 'w', enter]],
  ['get --at n1 --as alice -- -x', [':put -- -x 1', enter, 'v']],
  ['get city --as eve --r 1 --at n1', ['V --as eve --r 1', enter]],
  ['status', ['w', ['ctrl-u'], 'status', enter]],
  ['put x 1', [':put x 1', enter]],
] as const)('keys run `%s`', ([line, keys]) => {
  expect(runKeys(...keys)).toBe(line);
});

test.for([
  ['single-leader', 3, [], 'load register --read follower --background'],
  ['single-leader', 1, [], 'load register --background'],
  ['multi-leader', 3, [], 'load register --background'],
  ['leaderless', 3, [], 'load register --r 1 --background'],
  ['single-leader', 3, ['l1', 'l3'], 'load stop l3'],
] as const)('%s, %i nodes, loads %j: l runs `%s`', ([mode, nodes, running, line]) => {
  const scene = { ...told([healthy(nodes, 10, 0)]).scene(), kind: kindOf({ mode }) };
  expect(chooseLoadCommand(scene, running).join(' ')).toBe(line);
});

test.for([
  ['mariadb', 'multi-leader', 'session'],
  ['postgres', 'multi-leader', 'session'],
  ['postgres', 'single-leader', 'register'],
  ['couchdb', 'multi-leader', 'register'],
] as const)('%s, %s: l runs %s, which halts no replication', ([engine, mode, workload]) => {
  const scene = { ...told([healthy(3, 10, 0)]).scene(), kind: kindOf({ engine, mode }) };
  expect(chooseLoadCommand(scene, [])[1]).toBe(workload);
});

test.for(['single-leader', 'multi-leader', 'leaderless'] as const)(
  '%s: at 80 columns, the footer of each view has kill, partition, heal and `:`',
  (mode) => {
    const model = told([healthy(3, 10, 0)]);
    for (const key of ['1', 'd', '2', '3', '4', '5', 'enter', 'space']) {
      model.press(key);
      const { frame } = frameOf(model.scene(), { columns: 80, rows: 24 });
      const { footer } = frameOf(
        { ...model.scene(), kind: kindOf({ mode }) },
        { columns: 80, rows: 3 },
      ).frame;
      expect(renderFrame({ ...frame, footer }, false).at(-1)).toMatch(
        /^ w write +v read +x kill +s start +h heal +: cmd +p partition +\? help +q leave$/,
      );
    }
  },
);

test('at 80×24, the first page of help has the keys of an experiment', () => {
  const model = told([healthy(3, 10, 0)]);
  model.press('?');
  expect(model.rows().map((line) => line.slice(2, 4))).toEqual(
    expect.arrayContaining(['w ', 'v ', 'i ', 'h ', ': ', 'm ']),
  );
});
