import { isUtf8 } from 'node:buffer';
import { ReplabError } from '../../cluster/control/errors.ts';
import { exceedsJsonBytes } from '../../lib/text.ts';
import { maxKeyBytes, maxValueBytes } from '../../replication/limits.ts';

/** Keys and values are text. Node.js shows invalid bytes of arguments as U+FFFD, so that is refused there. */
export function checkWord(word: string, what: 'key' | 'value'): string {
  if (word.includes('\uFFFD')) {
    const way = what === 'value' ? ' To write the character U+FFFD itself, use --file.' : '';
    throw new ReplabError('usage', { message: `The ${what} is not valid UTF-8.${way}` });
  }
  return checkSize(word, what);
}

/** Returns the value in a file or in standard input without changes: a newline at the end belongs to the value. */
export function valueOfBytes(bytes: Buffer, source: string): string {
  if (!isUtf8(bytes))
    throw new ReplabError('usage', { message: `${source} is not valid UTF-8; values are text.` });
  if (bytes.includes(0))
    throw new ReplabError('usage', { message: `${source} contains a NUL byte, which a value cannot have.` });
  return checkSize(bytes.toString('utf8'), 'value');
}

/** The limits apply to the size of the JSON text. */
export const countedMore = 'quotes and line breaks count twice, other control characters six times';

function checkSize(word: string, what: 'key' | 'value'): string {
  const limit = what === 'key' ? maxKeyBytes : maxValueBytes;
  if (exceedsJsonBytes(word, limit)) {
    const most = limit < 1024 * 1024 ? `${limit / 1024} KiB` : `${limit / 1024 / 1024} MiB`;
    throw new ReplabError('too-large', { detail: `A ${what} has at most ${most} (${countedMore})` });
  }
  return word;
}
