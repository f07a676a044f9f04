import { describeDepth, inputLimits } from '../../lib/input-limits.ts';

/**
 * An error in a history file. The message says what the file has and what was expected, as a sentence without a full
 * stop.
 */
export class HistoryMistake extends Error {
  override name = 'HistoryMistake';
  /** Counts from 1. */
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

export function nestedTooDeep(line: number): HistoryMistake {
  return new HistoryMistake(line, describeDepth(inputLimits.history));
}
