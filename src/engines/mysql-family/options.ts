/** The options and settings of replication that MariaDB and MySQL share. */
import { parseDuration } from '../../lib/duration.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { electionTimeout, fixedWordOption } from '../../replication/options/shared-options.ts';

const formats = ['row', 'statement', 'mixed'] as const;

export const binlogOption: OptionSpec = {
  ...fixedWordOption(
    'log',
    formats,
    'what the binary log contains: rows, statements, or rows only for the statements that are not safe',
  ),
  // `logical` is the word of the built-in nodes for a log of rows.
  check: (text) => ([...formats, 'logical'].includes(text) ? null : formats.join(', ')),
};

export function readBinlogFormat(options: ModeOptions): string {
  return formats.find((format) => format === options['log']) ?? 'row';
}

/** After how long a silence a follower connects to its source again. The servers take only whole seconds. */
export function readSilenceSeconds(options: ModeOptions): number {
  return Math.ceil(parseDuration(options['election-timeout'] ?? electionTimeout.fallback)! / 1000);
}

/** Matches settings such as `replicate_do_db=shop`, with which a leader logs only some changes, or a follower applies only some. */
export const binlogFilters =
  /^(?:(?:binlog|replicate)_(?:wild_)?(?:do|ignore|rewrite)_\w+=.|replicate_events_marked_for_skip=f|(?:slave|replica)_skip_errors=(?!off|$))/i;
