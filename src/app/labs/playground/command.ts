/**
 * Each click is a command of replab, such as `put order lamp --at n1` or `isolate n1`. A link stores these lines, and
 * "Run this for real" prints them. A link is untrusted input, so the grammar has only the forms that a click, an example
 * or a task needs. `drop 17` is the one form that replab lacks: it loses the message with that number.
 *
 * A line is safe in a shell as it stands: a value is either a word of letters and digits, or quoted, as in
 * `put city 'São Paulo'`.
 */
import type { FaultParams } from '../../../faults/fault.ts';
import { decodeFault } from '../../../faults/faults.ts';
import { hasControls } from '../../../lib/controls.ts';
import { quoteLiterally, splitWords } from '../../../lib/shell-words.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { listNodes, StoryError, type Setup } from './setup.ts';

export interface ClientCommand {
  readonly kind: 'put' | 'get';
  readonly key: string;
  /** Null for a read. */
  readonly value: string | null;
  /** Null: the leader, or the first node that takes writes. */
  readonly node: NodeId | null;
  /** The value of `--w` or `--r`. */
  readonly level: string | null;
}

export type PlayCommand =
  | ClientCommand
  | { readonly kind: 'kill' | 'start'; readonly node: NodeId }
  | { readonly kind: 'promote'; readonly node: NodeId; readonly force: boolean }
  | { readonly kind: 'failover' }
  | { readonly kind: 'fault'; readonly fault: FaultParams }
  /** No ids: all faults. */
  | { readonly kind: 'heal'; readonly ids: readonly string[] }
  | { readonly kind: 'drop'; readonly flight: number };

/** The drawing has no room for longer keys and values. */
const maxCharacters = 24;

const word = String.raw`[\p{L}\p{N}][\p{L}\p{N}\p{M}_-]*`;
/** What `quoteLiterally` writes. */
const shellWord = String.raw`[\w@%+=:,./-]+|'[^']*'(?:\\''[^']*')*`;
const at = String.raw`(?: --at (?<node>n\d))?`;
const forms: readonly RegExp[] = [
  String.raw`put (?<key>${word}) (?<value>${word}|${shellWord})${at}(?: --w (?<level>[1-5]|all))?`,
  String.raw`get (?<key>${word})${at}(?: --r (?<level>[1-5]|all))?`,
  String.raw`(?:kill|start|isolate) (?<node>n\d)`,
  String.raw`promote (?<node>n\d)(?<force> --force)?`,
  String.raw`failover`,
  String.raw`cut [n\d,:]{5,30}`,
  String.raw`link n\d:n\d --both --delay 200ms`,
  String.raw`skew (?<node>n\d) --offset 45m`,
  String.raw`heal(?: f\d\d?){0,20}`,
  String.raw`drop \d{1,7}`,
].map((form) => new RegExp(`^${form}$`, 'u'));

/** Throws StoryError if the line is no command of the playground, or does not fit the cluster. */
export function parseCommand(line: string, setup: Setup): PlayCommand {
  const refuse = (why: string): StoryError => new StoryError(`"${line.slice(0, 60)}": ${why}.`);
  const match = forms.map((form) => form.exec(line)).find((found) => found !== null);
  if (match === undefined) {
    const advice = line.startsWith('put ')
      ? "; a value with spaces or symbols needs quotes, as in 'a b'"
      : '';
    throw refuse(`the playground has no such command${advice}`);
  }

  const [name, ...args] = line.split(' ');
  const { key, value: quoted, node = null, level = null, force } = match.groups ?? {};
  const value = quoted === undefined ? null : unquote(quoted);
  const mistake = findTextMistake(key ?? null) ?? findTextMistake(value);
  if (mistake !== null) throw refuse(mistake);

  const nodes = listNodes(setup);
  if (node !== null && !nodes.includes(node)) throw refuse(`the cluster has no node ${node}`);
  if (level !== null && (setup.mode !== 'leaderless' || Number(level) > setup.nodes))
    throw refuse('the cluster has no such quorum');
  if ((name === 'promote' || name === 'failover') && setup.mode !== 'single-leader')
    throw refuse('it needs the mode single-leader');

  switch (name) {
    case 'put':
    case 'get':
      return { kind: name, key: key!, value, node, level };
    case 'kill':
    case 'start':
      return { kind: name, node: node! };
    case 'promote':
      return { kind: name, node: node!, force: force !== undefined };
    case 'failover':
      return { kind: name };
    case 'heal':
      return { kind: name, ids: args };
    case 'drop':
      return { kind: name, flight: Number(args[0]) };
    default: {
      const fault = decodeFault(line, nodes);
      if (typeof fault === 'string') throw refuse(fault);
      return { kind: 'fault', fault };
    }
  }
}

function unquote(quoted: string): string {
  const split = splitWords(quoted);
  return split.type === 'words' ? split.words[0]!.text : quoted;
}

/** Why a text cannot be a key or a value, as a clause. Null if it can, or if there is no text. */
export function findTextMistake(text: string | null): string | null {
  if (text === null) return null;
  if (text.trim() === '') return 'a value cannot be empty';
  if (Array.from(text).length > maxCharacters)
    return `a key or a value has at most ${maxCharacters} characters`;
  if (hasControls(text) || !text.isWellFormed()) return 'a value cannot have control characters';
  // `replab put` would take it for an option, or `-` for standard input.
  if (text.startsWith('-') && !/^-\d+(?:\.\d+)?$/.test(text)) return 'only a number can begin with a dash';
  return null;
}

export function formatPut(key: string, value: string, node: NodeId): string {
  const isWord = new RegExp(`^${word}$`, 'u').test(value);
  return `put ${key} ${isWord ? value : quoteLiterally(value)} --at ${node}`;
}

/** A drop names one message of one run, so it is no command of replab, and does not fit a run with other settings. */
export function isDrop(line: string, setup: Setup): boolean {
  return parseCommand(line, setup).kind === 'drop';
}
