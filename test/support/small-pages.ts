import { PagePacker } from '../../src/cluster/servers/drivers/page-packer.ts';
import type { Paged } from '../../src/lib/paged.ts';

/** Packs values as a driver does, but with only a few in each page. */
export function packSmall<T>(values: Iterable<T>): Paged<T> {
  const packer = new PagePacker<T>(16);
  for (const value of values) packer.add(value);
  return packer.finish();
}
