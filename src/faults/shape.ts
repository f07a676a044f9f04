import { messageClasses, type MessageClass } from '../replication/messages/message-class.ts';
import type { Rng } from '../lib/rng.ts';
import type { LinkConditions } from '../model/fault-params.ts';
import { drawLatencyMs, measuredLatencies } from '../model/measured-latency.ts';

export interface ShapePart extends LinkConditions {
  /** The id of the fault, or `distance`. */
  readonly by: string;
  /** The part stands for a cut on a link whose cuts drop frames. */
  readonly isCut?: true;
}

/** Used in place of a fault's id for the distance between two regions, which is no fault and cannot be healed. */
export const distance = 'distance';

const perfect: LinkConditions = {
  delayMs: 0,
  jitterMs: 0,
  bytesPerSecond: null,
  loss: 0,
  duplicate: 0,
  reorder: 0,
  only: null,
};

/** The shape of a flow between two regions. */
export function distanceShape(delayMs: number): FlowShape {
  return delayMs === 0 ? [] : [{ ...perfect, by: distance, delayMs }];
}

export function dropAll(by: string): ShapePart {
  return { ...perfect, by, loss: 1, isCut: true };
}

/**
 * The combined effect of all faults on one flow, with one part for each fault. Delays add up, the lowest bandwidth
 * counts, and random effects are independent.
 */
export type FlowShape = readonly ShapePart[];

/** A whole frame, or a chunk (class null) of a stream that does not use our protocol. */
export interface Traffic {
  readonly class: MessageClass | null;
  readonly bytes: number;
  /**
   * False for a part of a message over 1 MiB, which has several frames: all are lost or none, and they stay together.
   */
  readonly isWholeMessage: boolean;
}

/** The random part in the delay of one frame or chunk. */
export interface Lateness {
  /** The share of the jitter in force, from -1 to 1. */
  readonly jitter: number;
  readonly extraMs: number;
}

export interface OutOfOrderFrame extends Lateness {
  readonly by: string;
  readonly why: 'duplicate' | 'reorder';
}

/** The effect of a shape on one frame or chunk. It is lost if `line` is null and `strays` is empty. */
export interface FrameOutcome {
  /** Set when it leaves in order, after everything that entered before it. */
  readonly line: Lateness | null;
  /** Copies that leave out of order, each at its own time. */
  readonly strays: readonly OutOfOrderFrame[];
  readonly lostBy: string | null;
  readonly stalledBy: string | null;
}

/** TCP's shortest retransmission timeout. It doubles with each loss of the same segment. */
const retransmitMs = 200;
const segmentBytes = 1448;
const retransmissionsMax = 7;

/** A reordered frame is up to this much later if the jitter alone is too small to let others overtake it. */
const strayMs = 10;

export function isFor(part: LinkConditions, messageClass: MessageClass | null): boolean {
  return part.only === null || (messageClass !== null && part.only.includes(messageClass));
}

/** True when the shape treats frames differently, so that the stream must be cut into frames. */
export function needsFrames(shape: FlowShape): boolean {
  return shape.some(
    (part) =>
      part.only !== null || part.latency !== undefined || part.loss + part.duplicate + part.reorder > 0,
  );
}

function delayOf(
  shape: FlowShape,
  messageClass: MessageClass | null,
): { readonly delayMs: number; readonly jitterMs: number } {
  let delayMs = 0;
  let jitterMs = 0;
  for (const part of shape) {
    if (!isFor(part, messageClass)) continue;
    delayMs += part.delayMs;
    jitterMs += part.jitterMs;
  }
  return { delayMs, jitterMs };
}

/** The longest delay of any class of frames, without jitter. */
export function longestDelayMs(shape: FlowShape): number {
  const classes = [null, ...(Object.keys(messageClasses) as MessageClass[])];
  return Math.max(...classes.map((one) => delayOf(shape, one).delayMs));
}

/** The time from entering to leaving the delay line, under this shape. */
export function latenessMs(shape: FlowShape, messageClass: MessageClass | null, late: Lateness): number {
  const { delayMs, jitterMs } = delayOf(shape, messageClass);
  return Math.max(0, delayMs + late.jitter * jitterMs) + late.extraMs;
}

/**
 * Draws from `rng` what happens to `traffic`. A `hello` opens a connection. Like TCP's handshake it is never lost,
 * duplicated or reordered. In a stream that does not use our protocol, TCP sends a lost segment again after 200 ms,
 * 400 ms and so on. Nothing is lost, but everything behind it waits.
 */
export function drawOutcome(shape: FlowShape, traffic: Traffic, rng: Rng): FrameOutcome {
  const line = { jitter: 2 * rng.next() - 1, extraMs: 0 };
  const plain: FrameOutcome = { line, strays: [], lostBy: null, stalledBy: null };
  const parts = shape.filter((part) => isFor(part, traffic.class));
  if (traffic.class === null) return drawStall(parts, traffic.bytes, plain, rng);
  if (traffic.class === 'hello') return plain;
  const { jitterMs } = delayOf(shape, traffic.class);
  const strays: OutOfOrderFrame[] = [];
  let inLine = true;
  for (const { by, loss, duplicate, reorder } of parts) {
    if (loss > 0 && rng.chance(loss)) return { line: null, strays: [], lostBy: by, stalledBy: null };
    if (!traffic.isWholeMessage) continue;
    if (duplicate > 0 && rng.chance(duplicate)) strays.push(drawStray(by, 'duplicate', jitterMs, rng));
    if (inLine && reorder > 0 && rng.chance(reorder)) {
      inLine = false;
      strays.push(drawStray(by, 'reorder', jitterMs, rng));
    }
  }
  const outcome: FrameOutcome = { ...plain, line: inLine ? line : null, strays };
  return traffic.isWholeMessage
    ? parts.reduce((sum, part) => addLatency(sum, part, traffic, rng), outcome)
    : outcome;
}

/** The distributions have no upper limit. */
const longestLatencyMs = 60_000;

function addLatency(
  outcome: FrameOutcome,
  { by, latency }: ShapePart,
  traffic: Traffic,
  rng: Rng,
): FrameOutcome {
  if (latency === undefined) return outcome;
  const { write, other } = measuredLatencies[latency.name];
  const mixture = traffic.class === 'store' || traffic.class === 'append' ? write : other;
  const copies = [
    ...outcome.strays,
    ...(outcome.line === null ? [] : [{ ...outcome.line, by, why: 'reorder' } as const]),
  ];
  const drawMs = (): number => Math.min(longestLatencyMs, latency.scale * drawLatencyMs(mixture, rng));
  return {
    ...outcome,
    line: null,
    strays: copies.map((copy) => ({ ...copy, extraMs: copy.extraMs + drawMs() })),
  };
}

function drawStray(by: string, why: OutOfOrderFrame['why'], jitterMs: number, rng: Rng): OutOfOrderFrame {
  const jitter = 2 * rng.next() - 1;
  const extraMs = 2 * jitterMs < strayMs ? rng.next() * strayMs : 0;
  return { by, why, jitter, extraMs };
}

function drawStall(parts: readonly ShapePart[], bytes: number, plain: FrameOutcome, rng: Rng): FrameOutcome {
  const segments = Math.ceil(bytes / segmentBytes);
  let stallMs = 0;
  let stalledBy: string | null = null;
  for (const { by, loss } of parts) {
    if (loss <= 0 || !rng.chance(1 - (1 - loss) ** segments)) continue;
    stalledBy ??= by;
    let timeoutMs = retransmitMs;
    stallMs += timeoutMs;
    for (let again = 1; again < retransmissionsMax && rng.chance(loss); again += 1) {
      timeoutMs *= 2;
      stallMs += timeoutMs;
    }
  }
  if (stalledBy === null || plain.line === null) return plain;
  return { ...plain, line: { jitter: plain.line.jitter, extraMs: stallMs }, stalledBy };
}
