import { parseActor, type ActorId } from '../../../src/replication/causality/actor.ts';
import { withDot, type Dot, type VersionVector } from '../../../src/replication/causality/version-vector.ts';
import { firstLayout } from '../../../src/replication/layout.ts';
import type { Change, KeyVersion } from '../../../src/replication/multi-leader/data/change.ts';
import {
  multiLeaderSettings,
  type MultiLeaderSettings,
} from '../../../src/replication/multi-leader/settings.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';

/** `2@n3`, or `n3` for `1@n3`. */
export function originOf(name: string): ActorId {
  return parseActor(name.includes('@') ? name : `1@${name}`)!;
}

function dotOf(text: string): Dot {
  const [origin, counter] = text.split('/');
  return { actor: originOf(origin!), counter: Number(counter) };
}

/** `n1/2 n3/1`: two changes of n1, and one of n3. */
export function clockOf(text: string): VersionVector {
  return text.split(' ').filter(Boolean).map(dotOf).reduce(withDot, []);
}

/** All timestamps are equal unless `more` sets them, so the higher origin is the later one. */
export function versionOf(dot: string, value: string | null, more: Partial<KeyVersion> = {}): KeyVersion {
  return { ...dotOf(dot), value, stamp: 1, wall: 0, ...more };
}

/** A write of the key `x`, as its origin sends it. */
export function changeOf(version: KeyVersion, causes = '', more: Partial<Change> = {}): Change {
  return { key: 'x', version, causes: clockOf(causes), path: [version.actor], ...more };
}

/** The settings of the leaders n1, n2 and n3. */
export function settingsOf(options: ModeOptions = {}): MultiLeaderSettings {
  return multiLeaderSettings(options, firstLayout(['n1', 'n2', 'n3']));
}
