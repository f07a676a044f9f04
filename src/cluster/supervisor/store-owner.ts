import { createHash } from 'node:crypto';

/** Identifies the cluster in its data files, without the token itself. Two clusters of the same name differ. */
export function storeOwnerOf(token: string): string {
  return createHash('sha256').update(`replab store ${token}`).digest('hex').slice(0, 16);
}
