import { randomBytes } from 'node:crypto';
import { type Context, forCleanup } from '../../cli/command.ts';
import { downCommand } from '../clusters/down.ts';
import { upCommand } from '../clusters/up.ts';
import { callCommand, type OptionTexts } from '../shared/call-command.ts';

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
