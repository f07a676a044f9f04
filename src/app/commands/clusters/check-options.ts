import type { ValuesOf } from '../command.ts';
import { choice, repeated, text, UsageError } from '../params.ts';

export const readCheckOptions = {
  check: choice(
    'stale-reads|none',
    "name the statements that missed the program's own write at a PostgreSQL replica, and exit 1",
    ['stale-reads', 'none'],
  ),
  allow: repeated(
    text('PATTERN', 'let the statements that contain this text be stale; * stands for any text', (given) => {
      if (given.trim() !== '') return given;
      throw new UsageError("a part of a statement, such as 'from feed'");
    }),
  ),
};

export type CheckValues = ValuesOf<typeof readCheckOptions>;
