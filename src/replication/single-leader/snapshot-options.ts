import { parseSize } from '../../lib/size.ts';
import type { OptionSpec } from '../mode.ts';
import { wordOption } from '../options/shared-options.ts';

export interface SnapshotSettings {
  readonly snapshot: 'online' | 'locking';
  readonly logKeepBytes: number;
}

export const snapshotOptions: readonly OptionSpec[] = [
  wordOption(
    'snapshot',
    ['online', 'locking'],
    'whether writes continue or block while a follower copies a snapshot',
  ),
  {
    name: 'log-keep',
    placeholder: 'SIZE',
    summary: 'log retention per node; a follower that falls further behind needs a snapshot',
    fallback: '256MB',
    live: true,
    check(text) {
      const bytes = parseSize(text);
      return bytes !== null && bytes >= 1e3 && bytes <= 1e12 ? null : 'a size from 1KB to 1000GB';
    },
  },
];
