import { ReplabError } from '../../control/errors/errors.ts';
import type { ClusterConnection } from '../cluster-connection.ts';

/** The guarantees that a session can have (Terry et al., 1994). */
export const guarantees = {
  'read-your-writes': 'reads show your own writes',
  'monotonic-reads': 'a read never shows older data than your earlier reads',
  'monotonic-writes': 'a write comes after your earlier writes, or is refused',
  'writes-follow-reads': 'a write comes after the data that you have read, or is refused',
} as const satisfies Record<string, string>;

export type Guarantee = keyof typeof guarantees;

const names = Object.keys(guarantees) as readonly Guarantee[];

const shorthands: Readonly<Record<string, readonly Guarantee[]>> = {
  monotonic: ['monotonic-reads', 'monotonic-writes'],
  causal: names,
};

export const guaranteeWords: readonly string[] = [...names, ...Object.keys(shorthands)];

/**
 * Parses a list such as `read-your-writes,monotonic`, and returns each guarantee once. Throws `usage` for an unknown
 * word.
 */
export function parseGuarantees(text: string): readonly Guarantee[] {
  const found = text.split(',').flatMap((word) => guaranteesOf(word.trim()));
  return names.filter((name) => found.includes(name));
}

/**
 * The guarantees that this cluster can keep, of those that were asked for. Throws `unsupported` if it cannot keep one
 * of them, unless the user asked for as much as possible.
 */
export function keptGuarantees(
  asked: readonly Guarantee[],
  { name: cluster, spec, kind }: Pick<ClusterConnection, 'name' | 'spec' | 'kind'>,
  asMuchAsPossible = false,
): readonly Guarantee[] {
  const { whyNotKept } = kind.rules;
  const kept = asked.filter((guarantee) => whyNotKept(guarantee, spec.options) === null);
  const broken = asked.find((guarantee) => !kept.includes(guarantee));
  if (broken === undefined || asMuchAsPossible) return kept;
  const possible = names.filter((guarantee) => whyNotKept(guarantee, spec.options) === null);
  const others = possible.length === 0 ? '' : `. It can promise ${possible.join(' and ')}`;
  const detail = `This cluster cannot promise ${broken}: ${whyNotKept(broken, spec.options)}${others}`;
  throw new ReplabError('unsupported', { cluster, detail, advice: 'Leave out `--guarantee`.' });
}

function guaranteesOf(word: string): readonly Guarantee[] {
  if (Object.hasOwn(shorthands, word)) return shorthands[word]!;
  const name = names.find((guarantee) => guarantee === word);
  if (name !== undefined) return [name];
  throw new ReplabError('usage', {
    message: `${JSON.stringify(word)} is not a guarantee; the guarantees are: ${guaranteeWords.join(', ')}.`,
  });
}
