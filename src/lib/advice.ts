/** A command that replab suggests. Code decides by these fields; only `formatAdvice` makes a line of them. */
export interface Advice {
  readonly command: string;
  /** Null: the line gets no `-c`. */
  readonly cluster: string | null;
  /** The arguments as the user types them, so a key is quoted already. A list of nodes is one argument. */
  readonly words: readonly (string | readonly string[])[];
  /** The options, by name. False leaves one out. */
  readonly flags: Readonly<Record<string, string | number | boolean>>;
}

/** `advise('kill', 'c1', [['n1', 'n2']], { wipe: true })` stands for `replab kill -c c1 n1,n2 --wipe`. */
export function advise(
  command: string,
  cluster: string | null,
  words: Advice['words'] = [],
  flags: Advice['flags'] = {},
): Advice {
  return { command, cluster, words, flags };
}

/** `called`: how this user starts replab; empty where the user types commands without it. */
export function formatAdvice({ command, cluster, words, flags }: Advice, called: string = 'replab'): string {
  const options = Object.entries(flags)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? `--${name}` : `--${name} ${value}`));
  return [
    ...(called === '' ? [] : [called]),
    command,
    ...(cluster === null ? [] : ['-c', cluster]),
    ...words.map((word) => (typeof word === 'string' ? word : word.join(','))),
    ...options,
  ].join(' ');
}

/** `next` of a finding, in the form `promote n2 --force`. A hand-written string does not fit this type. */
export type EncodedAdvice = string & { readonly encoded: unique symbol };

/** The format has no quotes, so a word must not contain a space. */
export function encodeAdvice(
  command: string,
  words?: Advice['words'],
  flags?: Advice['flags'],
): EncodedAdvice {
  return formatAdvice(advise(command, null, words, flags), '') as EncodedAdvice;
}

/** The reverse of `encodeAdvice`. A number, or a list of one node, comes back as a string. */
export function decodeAdvice(next: string, cluster: string | null): Advice {
  const [head = '', ...options] = next.split(' --');
  const [command = '', ...words] = head.split(' ');
  const flags = options
    .map((option) => option.split(' '))
    .map(([name, value]) => [name!, value ?? true] as const);
  return advise(
    command,
    cluster,
    words.map((word) => (word.includes(',') ? word.split(',') : word)),
    Object.fromEntries(flags),
  );
}
