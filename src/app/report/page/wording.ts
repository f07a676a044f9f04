import { pluralOf } from '../../../lib/text.ts';
import type { PageMessage, PageOperation, Timeline } from './page-data.ts';

const digits = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });

export function printAmount(amount: number): string {
  return digits.format(amount);
}

/** For example `1,200 messages`. */
export function printCount(amount: number, noun: string): string {
  return `${printAmount(amount)} ${amount === 1 ? noun : pluralOf(noun)}`;
}

/** A time on the axis. */
export function printInstant(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

export function printElapsed(ms: number): string {
  return ms < 1000 ? `${Number(ms.toPrecision(3))} ms` : `${(ms / 1000).toFixed(2)} s`;
}

const characters = new Intl.Segmenter();

/** The first `length` units of a text, or fewer, so that an emoji or a letter with its accents stays whole. */
export function takeWhole(text: string, length: number): string {
  return text.slice(0, characters.segment(text.slice(0, length + 2)).containing(length)?.index);
}

export function clipText(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${takeWhole(text, lengthMax - 1)}…`;
}

export function nameLane({ lanes }: Timeline, lane: number | null): string {
  return lane === null ? '' : (lanes[lane]?.name ?? '');
}

export function wordOutcome({ outcome, loss }: PageOperation): string {
  const word = outcome === 'unknown' ? 'outcome unknown' : outcome;
  return loss === null ? word : `${word}, then lost: ${loss}`;
}

export function wordMessageOutcome({ fate: outcome, sentMs, arrivedMs }: PageMessage): string {
  if (arrivedMs !== null) return `${outcome}, arrived after ${printElapsed(arrivedMs - sentMs)}`;
  if (outcome === 'held') return 'still held at the end';
  return outcome === 'lost' ? outcome : 'no arrival is recorded';
}
