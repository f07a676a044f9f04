import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followCaption } from '../../../src/app/watch/caption.ts';
import { tempDir } from '../../support/until.ts';

test('the caption is the last line of a file, which need not exist at first', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const path = join(tempDir(), 'captions');
  const captions: string[] = [];
  const timer = followCaption(path, (caption) => captions.push(caption));

  writeFileSync(path, 'n1 fails\nn2 takes over\n');
  vi.advanceTimersToNextTimer();
  clearInterval(timer);

  expect(captions).toEqual([expect.stringContaining(`Cannot read ${path}.`), 'n2 takes over']);
});
