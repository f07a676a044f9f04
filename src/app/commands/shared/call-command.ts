import { assert } from '../../../lib/assert.ts';
import type { Command, Context, DocumentResult } from '../../cli/command.ts';

/** Options as they are typed, by their names. A flag is the empty text. */
export type OptionTexts = Readonly<Record<string, string | undefined>>;

/** Runs a command as a part of another one. Unlike `Context.invoke`, it throws the errors of the command. */
export async function callCommand(
  command: Command,
  context: Context,
  words: readonly string[] = [],
  texts: OptionTexts = {},
): Promise<DocumentResult> {
  const unknown = Object.keys(texts).filter((name) => !Object.hasOwn(command.options, name));
  assert(unknown.length === 0, 'a command is called with its own options', { unknown });
  const args = Object.entries(command.args).map(
    ([name, arg], at) => [name, arg.parse(words.slice(at, arg.several ? undefined : at + 1))] as const,
  );
  const options = Object.entries(command.options).map(
    ([name, option]) => [name, option.parse(texts[name])] as const,
  );
  const result = await command.run(context, {
    args: Object.fromEntries(args),
    options: Object.fromEntries(options),
  });
  assert(result.kind === 'document', 'a command that another one calls has one result');
  return result;
}
