import { describe, expect, test } from 'vitest';
import { checkWord, valueOfBytes } from '../../../../src/app/commands/shared/values.ts';
import { maxKeyBytes, maxValueBytes } from '../../../../src/replication/requests/limits.ts';

describe('values are text', () => {
  test('bytes of a file or standard input, as they are', () => {
    expect(valueOfBytes(Buffer.from('é\n'), 'f')).toBe('é\n');
    expect(valueOfBytes(Buffer.from(''), 'f')).toBe('');
    expect(valueOfBytes(Buffer.from('\uFFFD'), 'f')).toBe('\uFFFD');
  });

  test.for(['a\xFF', 'a\0b'])('%j is refused', (bytes) => {
    expect(() => valueOfBytes(Buffer.from(bytes, 'latin1'), 'Standard input')).toThrow(
      'Standard input is not valid UTF-8 text',
    );
  });

  test('an argument that was no UTF-8 arrives as U+FFFD, and is refused', () => {
    expect(() => checkWord('a\uFFFDb', 'key')).toThrow('The key is not valid UTF-8.');
    expect(checkWord('naïve 🙂', 'value')).toBe('naïve 🙂');
  });

  test('what no node takes is refused before it is sent', () => {
    expect(checkWord('k'.repeat(maxKeyBytes), 'key')).toHaveLength(maxKeyBytes);
    expect(() => checkWord('k'.repeat(maxKeyBytes + 1), 'key')).toThrow(/too-large/);
    expect(() => valueOfBytes(Buffer.alloc(maxValueBytes + 1, 'v'), 'f')).toThrow(/too-large/);
  });
});
