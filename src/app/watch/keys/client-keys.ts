import { quoteWord } from '../../../lib/shell-words.ts';
import { defaultEngine } from '../../../model/spec.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { findLastCommand } from '../observe/observation.ts';
import type { Scene } from '../scene.ts';
import type { Pressed, ViewState } from '../view-state.ts';

const clients = ['alice', 'bob', 'carol', 'dave', 'erin', 'frank', 'grace', 'heidi', 'ivan', 'judy'];
const values = ['Oslo', 'Lima', 'Rome', 'Cairo', 'Delhi', 'Quito', 'Tokyo', 'Accra', 'Paris', 'Perth'];

/** The word at `index`. After the last word, the list begins again with a number: `Oslo2`. */
function pickWord(words: readonly string[], index: number): string {
  const round = Math.floor(index / words.length);
  return `${words[index % words.length]}${round === 0 ? '' : round + 1}`;
}

/** The name depends on the node's number, so it stays the same when other nodes come and go. */
function nameClient(node: NodeId): string {
  return node === 'n0' ? 'zoe' : pickWord(clients, Number(node.slice(1)) - 1);
}

function openLine(state: ViewState, words: readonly string[]): Pressed {
  const suggestion = words.map(quoteWord).join(' ');
  return { state: { ...state, input: { kind: 'command', suggestion, at: state.selected } } };
}

function listKeyWords({ state, observed }: Scene): readonly string[] {
  const key =
    state.used.key ??
    (observed && findLastCommand(observed.now)?.key) ??
    observed?.now.keys[0]?.key ??
    'city';
  return key.startsWith('-') ? ['--', key] : [key];
}

/** Suggests a value that is new, because a stale read of an equal value would look right. */
export function offerWrite(scene: Scene): Pressed {
  const { operations = [], keys = [] } = scene.observed?.now ?? {};
  const taken = new Set([
    ...scene.state.used.values,
    ...operations.map(({ input }) => input),
    ...keys.flatMap(({ copies }) => Object.values(copies).flatMap((copy) => copy.values)),
  ]);
  let index = 0;
  while (taken.has(pickWord(values, index))) index += 1;
  return openLine(scene.state, ['put', ...listKeyWords(scene), pickWord(values, index)]);
}

export function offerRead(scene: Scene): Pressed {
  return openLine(scene.state, ['get', ...listKeyWords(scene)]);
}

export function readAgain(scene: Scene): Pressed {
  return runAtNode(scene.state, ['get', ...listKeyWords(scene)], scene.state.selected);
}

const keyCommands = new Set(['put', 'get', 'del', 'incr', 'cas', 'edit']);

/** The options that send a command on a key to `node`, except those that the user has typed. */
export function listClientOptions(words: readonly string[], node: NodeId | undefined): readonly string[] {
  if (node === undefined || !keyCommands.has(words[0] ?? '')) return [];
  const has = (option: RegExp): boolean => words.some((word) => option.test(word));
  return [
    ...(has(/^--(at|read)(=|$)/) ? [] : ['--at', node]),
    ...(has(/^--as(=|$)/) ? [] : ['--as', nameClient(node)]),
  ];
}

/** Runs a line, at `node` if there is one, and remembers its key and value for the next suggestion. */
export function runAtNode(state: ViewState, words: readonly string[], node: NodeId | undefined): Pressed {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const [key, ...rest] = words.slice(end === 1 ? 2 : 1);
  const namesKey = keyCommands.has(words[0]!) && key !== undefined && (end === 1 || !key.startsWith('-'));
  const used = namesKey ? { key, values: [...state.used.values, ...rest.slice(0, 1)] } : state.used;
  return {
    state: { ...state, used },
    effect: { kind: 'run', words: words.toSpliced(end, 0, ...listClientOptions(words.slice(0, end), node)) },
  };
}

/**
 * The command of the key `l`. It stops the newest of the `running` loads. If none runs, it starts one whose reads can be
 * stale.
 */
export function chooseLoadCommand(scene: Scene, running: readonly string[]): readonly string[] {
  const newest = running.at(-1);
  if (newest !== undefined) return ['load', 'stop', newest];
  if (haltsOnConflict(scene)) return ['load', 'session', '--read', 'any', '--background'];
  return ['load', 'register', ...listStaleReadOptions(scene), '--background'];
}

/**
 * Multi-leader PostgreSQL and MariaDB stop replicating when two leaders insert the same key. In the workload `session`,
 * each key has only one writer.
 */
function haltsOnConflict({ kind }: Scene): boolean {
  const isSqlServer = kind.engine.name !== defaultEngine && kind.rules.keepsRevisions !== true;
  return isSqlServer && kind.rules.regional !== undefined;
}

/** Reads at a single leader or at a quorum are fresh. With several leaders, the default reads can be stale already. */
function listStaleReadOptions({ kind, snapshot }: Scene): readonly string[] {
  if (kind.descriptor.accepted.parts.includes('level')) return ['--r', '1'];
  const hasFollower = kind.rules.leader !== null && snapshot.nodes.some(({ role }) => role === 'follower');
  return hasFollower ? ['--read', 'follower'] : [];
}
