import type { Observation } from '../../observe/observation.ts';
import type { Line } from '../line.ts';
import type { Size } from '../scene.ts';

export interface PictureOptions {
  readonly size: Size;
  readonly ascii: boolean;
  /** The observation of the step before. The picture stresses what has happened since. */
  readonly before?: Observation | undefined;
}

/** Draws a cluster. The result never has more lines than `size`. */
export function drawPicture({ snapshot }: Observation, { size }: PictureOptions): readonly Line[] {
  return snapshot.nodes.slice(0, size.rows).map(({ id, role, state }) => [`${id} ${role ?? state}`]);
}
