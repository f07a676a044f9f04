import type { Ack, StreamId, Subscribe } from '../message.ts';
import type { Core } from './core.ts';

export function buildSubscribe(
  { store: { log }, promised, undoFloor, format }: Core,
  stream: StreamId,
): Subscribe {
  const last = log.last();
  return {
    class: 'subscribe',
    epoch: promised,
    stream,
    epochs: log.epochs(),
    last,
    chain: log.chainAt(last)!,
    baseIndex: Math.max(log.base().index, undoFloor),
    ...(format.kind === 'wal' && { pageSize: format.pageSize }),
  };
}

export function buildAck(
  { durable, promised, store }: Core,
  { stream, echo, answersHeartbeat }: Pick<Ack, 'stream' | 'echo' | 'answersHeartbeat'>,
): Ack {
  const applied = store.state.applied();
  return {
    class: 'ack',
    epoch: promised,
    stream,
    received: durable,
    durable,
    applied: applied.index <= durable.index ? applied : durable,
    echo,
    answersHeartbeat,
  };
}
