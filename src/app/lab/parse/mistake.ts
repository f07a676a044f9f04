import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/** An error in the file of a lab. `expected` is a sentence. */
export function mistake(file: string, line: number, expected: string): ReplabError {
  return new ReplabError('bad-lab', { file, line, detail: expected });
}
