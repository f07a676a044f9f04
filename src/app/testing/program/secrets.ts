import { createSecretHider } from '../../../lib/command-secrets.ts';
import type { Context } from '../../cli/command.ts';

/** The options that may have a secret from replab.yaml, which the typed words lack. */
interface SecretOptions {
  readonly setup?: string | null;
  readonly serve?: string | null;
  readonly env?: readonly { readonly name: string; readonly constant?: string; readonly isKept?: true }[];
}

/** Returns a function that hides the secrets of the user's command and options in a text for a file. */
export function createProgramHider(
  { typed }: Context,
  command: readonly string[],
  { setup, serve, env = [] }: SecretOptions,
): (text: string) => string {
  const typedWords = Object.entries(typed?.options ?? {}).flatMap(([option, values]) =>
    values.flatMap((value) => [`--${option}`, value]),
  );
  const envWords = env.flatMap(({ name, constant, isKept }) => {
    const value = isKept ? process.env[name] : constant;
    return value === undefined ? [] : ['--env', `${name}=${value}`];
  });
  return createSecretHider([
    ...typedWords,
    ...envWords,
    '--',
    setup ?? '',
    '--',
    serve ?? '',
    '--',
    ...command,
  ]);
}
