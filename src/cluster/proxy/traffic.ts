import { messageClasses, type MessageClass } from '../../replication/messages/message-class.ts';

/**
 * The kinds of traffic that a fault's hits are counted by: the class of a frame between nodes, or the requests and
 * replies of clients. Those are counted in chunks as they arrive, since the proxy does not parse the protocol of
 * clients. For the same reason, all traffic between the nodes of a real engine counts as `chunk`.
 */
export type TrafficClass = MessageClass | 'request' | 'reply' | 'chunk';

/** A fault that hit no payload has tested nothing. Chunks always count as payload, even the heartbeats of a real engine. */
export function isPayload(trafficClass: TrafficClass): boolean {
  return isFrame(trafficClass) ? messageClasses[trafficClass].payload : true;
}

export function isFrame(trafficClass: TrafficClass): trafficClass is MessageClass {
  return trafficClass !== 'request' && trafficClass !== 'reply' && trafficClass !== 'chunk';
}

/** Counts the frames or chunks that begin in some bytes. */
export interface TrafficCount {
  add(trafficClass: TrafficClass, count: number): void;
}

/** Counts what got through a link, over its whole life. The chunks of clients do not count as frames. */
export class Passed implements TrafficCount {
  bytes = 0;
  frames = 0;

  add(trafficClass: TrafficClass, count: number): void {
    if (isFrame(trafficClass)) this.frames += count;
  }
}
