import { messageClasses, type MessageClass } from '../../replication/messages/message-class.ts';

/**
 * The classes by which a fault counts the traffic that it has affected. A frame between built-in nodes has the class of
 * its message. All other traffic is counted unparsed, once for each chunk that a socket delivers: as `request` or
 * `reply` on a client's connection, and as `chunk` between the nodes of a real engine.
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
