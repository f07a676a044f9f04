import { engines } from '../../src/engines/engines.ts';
import { loadClientKind } from '../../src/modes/modes.ts';

const names = engines.flatMap(({ name, modes }) =>
  Object.keys(modes).map((mode) => ({ engine: name, mode })),
);
const kinds = await Promise.all(names.map(loadClientKind));

/** The kind of a specification or a snapshot, for tests that have no connection to a cluster. */
export function kindOf({ engine = 'replab', mode = 'single-leader' } = {}) {
  return kinds.find((kind) => kind.engine.name === engine && kind.descriptor.name === mode)!;
}
