/**
 * Maps the virtual time of a recording to the time of its playback. The links stay fast, because slow links would make
 * the replicas time out. Instead the clock slows down: the 20 ms of a message take a second, a timeout passes at about
 * its real speed, and the quiet time before the next command lasts until the caption of the step has been read.
 */
import { findBoundary } from '../../../lib/sorted.ts';
import type { Recording } from './recording.ts';
import { listLegs } from './route.ts';
import { linkMs } from './traffic.ts';

/**
 * The playback time of a message with a value, of any other one, of one on a slow link, of a heartbeat, and of the
 * shortest pause before a command.
 */
const showMs = { value: 1100, protocol: 500, slowMessage: 4000, background: 400, pause: 500 };
/** Playback ms for each virtual ms, while the cluster only waits. */
const waitingStretch = 0.7;

/** The time for which a caption stays at least. 18 characters a second is a common speed of subtitles. */
function estimateReadingMs(sentence: string): number {
  return Math.max(1700, (sentence.length * 1000) / 18);
}

/** A part of the virtual time, and how much it is stretched. Where parts overlap, the slowest counts. */
interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stretch: number;
}

export class Pace {
  /** Points of both times, which both grow from one point to the next. The times between them are interpolated. */
  readonly #points: { readonly virtual: number; readonly playback: number }[];

  /** `sentences`: the caption of each step. */
  constructor(recording: Recording, sentences: readonly string[], showsBackground: boolean) {
    const { steps, startMs, endMs } = recording;
    const spans = listSpans(recording, showsBackground).toSorted((a, b) => a.fromMs - b.fromMs);
    const edges = [...new Set(spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))];
    this.#points = [{ virtual: startMs, playback: 0 }];

    let open: readonly Span[] = [];
    let begun = 0;
    for (const virtual of edges.filter((ms) => ms > startMs && ms <= endMs).toSorted((a, b) => a - b)) {
      const last = this.#points.at(-1)!;
      const first = begun;
      while (begun < spans.length && spans[begun]!.fromMs < virtual) begun += 1;
      open = [...open, ...spans.slice(first, begun)].filter(({ toMs }) => toMs >= virtual);
      const stretch = open.length === 0 ? waitingStretch : Math.max(...open.map((span) => span.stretch));
      let playback = last.playback + (virtual - last.virtual) * stretch;

      // If a step ends here before its caption was read, its last part takes longer.
      const ending = steps.findIndex((_, i) => (steps[i + 1]?.atMs ?? endMs) === virtual);
      if (ending >= 0)
        playback = Math.max(
          playback,
          this.toPlayback(steps[ending]!.atMs) + estimateReadingMs(sentences[ending]!),
        );
      this.#points.push({ virtual, playback });
    }
  }

  get lengthMs(): number {
    return this.#points.at(-1)!.playback;
  }

  toVirtual(playbackMs: number): number {
    return this.#convert(playbackMs, 'playback', 'virtual');
  }

  toPlayback(virtualMs: number): number {
    return this.#convert(virtualMs, 'virtual', 'playback');
  }

  #convert(ms: number, from: 'virtual' | 'playback', to: 'virtual' | 'playback'): number {
    const next = findBoundary(this.#points, (point) => point[from] <= ms);
    const [a, b] = [this.#points[Math.max(0, next - 1)]!, this.#points[next]];
    if (b === undefined || a === b) return a[to];
    return a[to] + ((ms - a[from]) / (b[from] - a[from])) * (b[to] - a[to]);
  }
}

function listSpans(
  { steps, flights, startMs, endMs, story }: Recording,
  showsBackground: boolean,
): readonly Span[] {
  const leadMs = (steps[0]?.atMs ?? endMs) - startMs;
  const spans: Span[] = [
    {
      fromMs: startMs,
      toMs: startMs + leadMs,
      stretch: steps.length === 0 ? 1 : showMs.pause / Math.max(leadMs, 500),
    },
  ];
  for (const [i, { atMs, activeUntilMs }] of steps.entries()) {
    const nextMs = steps[i + 1]?.atMs ?? endMs;
    const comesToRest = (story.steps[i + 1]?.afterMs ?? null) === null && nextMs > activeUntilMs;
    spans.push({ fromMs: atMs, toMs: comesToRest ? activeUntilMs : nextMs, stretch: waitingStretch });
    if (comesToRest)
      spans.push({ fromMs: activeUntilMs, toMs: nextMs, stretch: showMs.pause / (nextMs - activeUntilMs) });
  }

  for (const flight of flights) {
    if (flight.isBackground && !showsBackground) continue;
    for (const { fromMs, toMs } of listLegs(flight)) {
      const isSlow = toMs - fromMs > 5 * linkMs;
      const usualMs = flight.value === null ? showMs.protocol : showMs.value;
      const ms = flight.isBackground ? showMs.background : isSlow ? showMs.slowMessage : usualMs;
      const stretch = ms / Math.max(linkMs, toMs - fromMs);
      if (fromMs < flight.vanishedMs)
        spans.push({ fromMs, toMs: Math.min(toMs, flight.vanishedMs), stretch });
    }
  }
  return spans;
}
