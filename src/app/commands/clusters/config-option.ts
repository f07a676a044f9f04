import { parsedOption, repeated, UsageError } from '../../cli/params.ts';

/** A value of `--config`. */
export interface GivenConfig {
  /** Null: all nodes. */
  readonly node: string | null;
  readonly name: string;
  readonly value: string;
}

export const configOption = repeated(
  parsedOption(
    '[NODE:]NAME=VALUE',
    'set a database server parameter, for all nodes or one; `replab engines ENGINE` lists those that replab changes',
    parseConfig,
  ),
);

function parseConfig(given: string): GivenConfig {
  if (given.startsWith('@'))
    throw new UsageError(
      'a node such as n2 before the colon, because a setting stays with its node when the roles change',
    );
  const [, node = null, name, value] = /^(?:(n\d+):)?([A-Za-z][\w.-]*)=(.*)$/s.exec(given) ?? [];
  if (name === undefined || given.includes('\0'))
    throw new UsageError('NAME=VALUE or NODE:NAME=VALUE, such as work_mem=64MB or n2:work_mem=64MB');
  return { node, name, value: value! };
}
