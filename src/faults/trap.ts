import { quoteWord } from '../lib/shell-words.ts';
import { trapEffects, trapEndings } from '../model/commit.ts';
import type { ActiveFault, CommitFaultKind, ParamsOf } from './fault.ts';
import { parseFaultWords } from './words.ts';

export type ActiveTrap = ActiveFault & { readonly params: ParamsOf<'trap'> };

export const maxTrapNth = 1_000_000_000;

/** Fires once, at a commit of a user's program. The proxy finds the commits and counts them. */
export const trap: CommitFaultKind = {
  kind: 'trap',
  on: 'commit',
  summary: "Lose a program's next commit, or the reply to it.",
  usage: 'trap lose-reply --nth 2 --match orders',
  counts: () => ['fired'],
  replaces: () => false,

  parse(args) {
    // A pattern may look like an option, because a comment in SQL begins with `--`.
    const at = args.indexOf('--match');
    const match = at === -1 ? null : (args[at + 1] ?? '').replaceAll(/\s+/g, ' ').trim();
    if (match === '') return '--match needs a part of a statement, or the name of a table';
    const words = parseFaultWords(
      at === -1 ? args : args.with(at + 1, ''),
      ['--pipeline'],
      ['--nth', '--match', '--ending'],
    );
    if (typeof words === 'string') return words;
    const effect = trapEffects.find((one) => one === words.plain[0]);
    if (effect === undefined || words.plain.length > 1) return `it needs one of ${trapEffects.join(', ')}`;
    const nth = words.values.get('--nth') ?? '1';
    if (!/^[1-9]\d*$/.test(nth) || Number(nth) > maxTrapNth)
      return `--nth must be a whole number from 1 to ${maxTrapNth}`;
    const ending = trapEndings.find((one) => one === (words.values.get('--ending') ?? 'close'));
    if (ending === undefined) return `--ending must be ${trapEndings.join(' or ')}`;
    const pipeline = words.flags.has('--pipeline');
    if (pipeline && effect === 'lose-request')
      return '--pipeline takes replies, so it needs lose-reply or hang';
    return {
      kind: 'trap',
      effect,
      nth: Number(nth),
      match,
      ...(ending === 'reset' && { ending }),
      ...(pipeline && { pipeline }),
    };
  },

  format: ({ effect, nth, match, ending, pipeline }) =>
    [
      `trap ${effect}`,
      ...(pipeline === true ? ['--pipeline'] : []),
      ...(ending === 'reset' ? ['--ending reset'] : []),
      ...(nth === 1 ? [] : [`--nth ${nth}`]),
      ...(match === null ? [] : [`--match ${quoteWord(match)}`]),
    ].join(' '),
};

export function isTrap(fault: ActiveFault): fault is ActiveTrap {
  return fault.params.kind === 'trap';
}

/** Traps affect neither the nodes nor replab's own clients. Every other fault can. */
export function hasFaultBesidesTraps(faults: readonly { readonly kind: string }[]): boolean {
  return faults.some(({ kind }) => kind !== 'trap');
}
