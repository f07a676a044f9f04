import { isUtf8 } from 'node:buffer';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { decodeUserText } from '../../../cluster/user-files/read.ts';
import { describeSize, inputLimits } from '../../../lib/input-limits.ts';
import { exceedsJsonBytes } from '../../../lib/text.ts';
import { required } from '../../cli/params.ts';

/** Keys and values are text. Node.js shows invalid bytes of arguments as U+FFFD, so that is refused there. */
export function checkWord(word: string, what: 'key' | 'value'): string {
  if (word.includes('\uFFFD')) {
    const way = what === 'value' ? ' To write the character U+FFFD itself, use --file.' : '';
    throw new ReplabError('usage', { message: `The ${what} is not valid UTF-8.${way}` });
  }
  return checkSize(word, what);
}

/** Returns the value in a file or in standard input. In UTF-8, each byte belongs to the value, even a byte order mark. */
export function valueOfBytes(bytes: Buffer, source: string): string {
  const text = decodeUserText(bytes, source, { keepLineEnds: true });
  return checkSize(isUtf8(bytes) ? bytes.toString() : text, 'value');
}

/** The limits apply to the size of the JSON text. */
export const countedMore = 'quotes and line breaks count twice, other control characters six times';

function checkSize(word: string, what: 'key' | 'value'): string {
  const limit = inputLimits[what];
  if (exceedsJsonBytes(word, limit.bytes))
    throw new ReplabError('too-large', { detail: `${describeSize(limit)} (${countedMore})` });
  return word;
}

export const keyArg = required('KEY', 'text', (word) => checkWord(word, 'key'));
