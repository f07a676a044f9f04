/*
 * Two caches that work like a `WeakMap`, but keep each value in a private field of its key. JSON, copies and comparisons
 * do not see such a field. A `WeakMap` with a key for each write would burden the garbage collector.
 */

/** Its constructor returns the given object, so a subclass adds its fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class
class FieldsOn {
  constructor(target: object) {
    // oxlint-disable-next-line no-constructor-return
    return target;
  }
}

/** The JSON text of an entry's body. */
export class BodyText extends FieldsOn {
  #text = '';

  static get(body: object): string | undefined {
    return #text in body ? body.#text : undefined;
  }

  /** Call it at most once for a body. */
  static set(body: object, text: string): string {
    return (new BodyText(body).#text = text);
  }
}

/** The length of an entry's JSON text. */
export class EntrySize extends FieldsOn {
  #size = 0;

  static get(entry: object): number | undefined {
    return #size in entry ? entry.#size : undefined;
  }

  /** Call it at most once for an entry. */
  static set(entry: object, size: number): number {
    return (new EntrySize(entry).#size = size);
  }
}
