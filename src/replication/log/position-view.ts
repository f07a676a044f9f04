import { noDisk, nodeOfDisk, type NodeId } from '../node-id.ts';
import { formatEpoch, formatPosition, type Epoch, type Position } from './position.ts';

export interface EpochView {
  readonly number: number;
  readonly node: NodeId | null;
  readonly disk: number;
  readonly text: string;
}

export interface PositionView extends EpochView {
  readonly index: number;
}

/** An epoch with its parts as numbers, because the order of epochs is not that of their texts. */
export function epochView(epoch: Epoch): EpochView {
  const node = epoch.disk === noDisk ? null : nodeOfDisk(epoch.disk);
  return { number: epoch.number, node, disk: epoch.disk, text: formatEpoch(epoch) };
}

export function positionView(position: Position): PositionView {
  return { ...epochView(position.epoch), index: position.index, text: formatPosition(position) };
}
