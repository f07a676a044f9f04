import type { Snapshot } from '../../../model/snapshot.ts';
import { fold } from '../../../lib/fold.ts';
import type { Style } from '../style.ts';
import { escapeControls } from '../../../lib/controls.ts';

/** The name of the cluster, and the supervisor's verdict about its health. */
export function verdictLine({ cluster, health }: Snapshot, style: Style, columns: number): string {
  const indent = `${cluster}: `.length;
  const lines = fold(escapeControls(health.summary), columns, indent).join('\n').trimStart();
  return `${style.bold(cluster)}: ${style[health.level](lines)}`;
}
