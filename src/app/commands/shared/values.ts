import { isUtf8 } from 'node:buffer';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { decodeUserText } from '../../../cluster/user-files/read.ts';
import { describeSize, inputLimits } from '../../../lib/input-limits.ts';
import { exceedsJsonBytes } from '../../../lib/text.ts';
import { required } from '../params.ts';

/** Keys and values are text. Node.js shows invalid bytes of arguments as U+FFFD, so that is refused there. */
export function checkWord(word: string, what: 'key' | 'value'): string {
  if (word.includes('\uFFFD')) {
    const way = what === 'value' ? ' To write the character U+FFFD itself, use --file.' : '';
    throw new ReplabError('usage', { message: `The ${what} is not valid UTF-8.${way}` });
  }
  return checkSize(word, what);
}

/**
 * Returns the value in a file or in standard input. In UTF-8, each byte belongs to the value. UTF-16 needs its byte
 * order mark, because a guess could turn binary data into text.
 */
export function valueOfBytes(bytes: Buffer, source: string): string {
  if (/^(?:fffe|feff)/.test(bytes.toString('hex', 0, 2)))
    return checkSize(decodeUserText(bytes, source, { keepLineEnds: true }), 'value');
  if (!isUtf8(bytes))
    throw new ReplabError('usage', { message: `${source} is not valid UTF-8; values are text.` });
  if (bytes.includes(0))
    throw new ReplabError('usage', {
      message: `${source} contains a NUL byte, which a value cannot have. If it is text in UTF-16, save it as UTF-8.`,
    });
  return checkSize(bytes.toString('utf8'), 'value');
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
