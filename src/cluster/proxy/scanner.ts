/**
 * Counts the traffic in one direction of a connection, so that a fault can report what it has affected. Built-in nodes send
 * frames, which count by their class, such as heartbeats. In any other protocol, each chunk that a socket delivers counts once.
 */
import type { FrameScanner } from './frame-scanner.ts';
import type { TrafficClass, TrafficCount } from './traffic.ts';

export interface Scanner {
  /** Knows where frames begin and end. Null: the stream does not use our protocol between nodes. */
  readonly frames: FrameScanner | null;
  scan(chunk: Buffer, count: TrafficCount): void;
  /** A copy at the same position in the stream. */
  fork(): Scanner;
}

/** A scanner for a stream without frames. It counts chunks as `trafficClass`. Null: it counts nothing. */
export function chunkScanner(trafficClass: TrafficClass | null): Scanner {
  const scanner: Scanner = {
    frames: null,
    scan: (_, count) => (trafficClass === null ? undefined : count.add(trafficClass, 1)),
    fork: () => scanner,
  };
  return scanner;
}

export function frameScanner(frames: FrameScanner): Scanner {
  return {
    frames,
    scan: (chunk, count) => frames.scan(chunk, count),
    fork: () => frameScanner(frames.fork()),
  };
}
