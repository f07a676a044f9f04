import type { Command, Option } from './command.ts';

export type GlobalOption = Pick<Option<unknown>, 'short' | 'placeholder' | 'summary'>;

/** The options of every command. */
const globalOptions = {
  cluster: {
    short: 'c',
    placeholder: 'NAME',
    summary: 'the cluster; the default is REPLAB_CLUSTER, or the only cluster that is up',
  },
  json: {
    placeholder: null,
    summary: 'print JSON on standard output, also for errors; a stream prints one document per line',
  },
  timeout: {
    placeholder: 'DURATION',
    summary: 'exit with 5 if the command takes longer than this (default 30s)',
  },
  seed: {
    placeholder: 'N',
    summary: 'seed for random choices such as @random; without it, replab picks a seed and prints it',
  },
  save: {
    placeholder: 'NAME',
    summary: 'save the result for `replab expect`, which reads it as NAME.value, NAME.exit and so on',
  },
  quiet: { short: 'q', placeholder: null, summary: 'print no progress, notes or suggestions' },
} satisfies Readonly<Record<string, GlobalOption>>;

export type GlobalName = keyof typeof globalOptions;

export const defaultTimeoutMs = 30_000;

/** A command's own option replaces the global one with the same name, for example `--seed` of `sim`. */
export function globalsOfCommand({
  options,
}: Pick<Command, 'options'>): readonly (readonly [GlobalName, GlobalOption])[] {
  return (Object.entries(globalOptions) as [GlobalName, GlobalOption][]).filter(
    ([name]) => !Object.hasOwn(options, name),
  );
}

/** The number of words that a global option before the command's name takes; null if `word` is not one. */
export function wordsTaken(word: string): number | null {
  const row = Object.entries<GlobalOption>(globalOptions).find(([name, { short }]) => {
    return word === `--${name}` || (short !== undefined && word === `-${short}`);
  });
  if (row !== undefined) return row[1].placeholder === null ? 1 : 2;
  return /^--(cluster|timeout|seed|save)=/.test(word) || /^-c./.test(word) ? 1 : null;
}
