/**
 * The conflict-free collections (CRDTs) that `replab edit` makes. A set or a map is stored as ordinary versions, one for
 * each element or field, so edits of different elements never conflict. If n1 adds "milk" to a set while n2 adds "eggs", the
 * key has two versions, and reads show `["eggs","milk"]`.
 */
import { compareText } from '../../../lib/text.ts';
import { compareStamps, type CollectionType, type KeyVersion } from './change.ts';
import type { StoredKey } from './stored-key.ts';

interface CollectionRules {
  /** The versions that count, of all that have this type. Both lists are in the order of stamps. The default is all. */
  pick?(versions: readonly KeyVersion[]): readonly KeyVersion[];
  /** The value that a read returns. */
  show(versions: readonly KeyVersion[], stored: StoredKey): string;
  /** Set if concurrent edits of one field are a conflict. It says as a clause which of them counts. */
  readonly fieldResolution?: string;
  /** One edit, for the list of conflicts. */
  describe(version: KeyVersion): string;
}

/** A counter has no entry here, because it adds to the plain value of its key. */
export const collectionTypes: Readonly<Record<CollectionType, CollectionRules>> = {
  set: {
    show: (versions) =>
      JSON.stringify([...new Set(versions.map(({ field }) => field!))].toSorted(compareText)),
    describe: ({ field, value }) => `${value === null ? 'remove' : 'add'} ${JSON.stringify(field)}`,
  },
  map: {
    pick(versions) {
      const newestByField = new Map(versions.map((version) => [version.field, version]));
      return [...newestByField.values()].toSorted(compareStamps);
    },
    show(versions) {
      const sorted = versions.toSorted((a, b) => compareText(a.field!, b.field!));
      return JSON.stringify(Object.fromEntries(sorted.map(({ field, value }) => [field, value])));
    },
    fieldResolution: 'the last write of the field wins',
    describe: ({ field, value }) =>
      value === null
        ? `unset ${JSON.stringify(field)}`
        : `set ${JSON.stringify(field)} ${JSON.stringify(value)}`,
  },
  text: { show: (_, { computed }) => computed!.value!, describe: () => 'an edit of the text' },
};
