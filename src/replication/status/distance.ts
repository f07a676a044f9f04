import { describeBytes } from '../../lib/size.ts';
import { count } from '../../lib/text.ts';

/** An amount in the unit of a log: `3 transactions`, or `1.2 kB` where offsets count bytes. */
export function formatDistance(distance: number, unit: string): string {
  return unit === 'byte' ? describeBytes(distance) : count(distance, unit);
}
