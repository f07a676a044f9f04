import { randomBytes } from 'node:crypto';
import { assert } from '../../../lib/assert.ts';
import { type Command, type Context, type DocumentResult, forCleanup } from '../command.ts';
import { downCommand } from '../clusters/down.ts';
import { upCommand } from '../clusters/up.ts';

/** Options as they are typed, by their names. A flag is the empty text. */
type OptionTexts = Readonly<Record<string, string | undefined>>;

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

export interface OwnCluster<T> {
  readonly prefix: string;
  /** The options of `up`. */
  readonly options: OptionTexts;
  use(context: Context): Promise<T>;
  /** True if the user will want to examine the data. */
  keeps?(result: T): boolean;
}

/** Starts a cluster for one command. It ends with the command, even if the process is killed. */
export async function withOwnCluster<T>(
  outer: Context,
  { prefix, options, use, keeps }: OwnCluster<T>,
): Promise<T> {
  const context = { ...outer, cluster: `${prefix}-${randomBytes(3).toString('hex')}`, bound: true };
  await callCommand(upCommand, context, [], options);
  let keep = false;
  try {
    const result = await use(context);
    keep = keeps?.(result) ?? false;
    return result;
  } finally {
    await callCommand(downCommand, forCleanup(context), [], keep ? { keep: '' } : {});
  }
}
