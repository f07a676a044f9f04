import type { Invoked } from '../../cli/command.ts';
import type { CommandEnding } from '../../cli/obstacle.ts';
import type { LabStep } from './lab-run.ts';
import { hideFolder } from './run-dir.ts';

/**
 * The output as a shell shows it, but without the run's folder, which is removed with the lab.
 * `expect-exit` prints the expected error with advice that does not help here, so only its cause is shown.
 */
export function outputOf({ out, err, document }: Invoked, runDir: string): string {
  const { document: inner } = (document ?? {}) as { readonly document?: { readonly error?: Refusal } | null };
  const refusal = inner?.error;
  const why = refusal?.why === refusal?.what ? '' : `  why: ${refusal?.why}`;
  const texts = refusal === undefined ? [out, err] : [`replab: ${refusal.what}`, why, out];
  return joinOutput(texts, runDir);
}

/** The brief form of the same output. A command in a process of its own has none. */
export function briefOutputOf({ brief }: Invoked, runDir: string): Pick<LabStep, 'brief'> {
  return brief === undefined ? {} : { brief: joinOutput([brief.out, brief.err], runDir) };
}

function joinOutput(texts: readonly string[], runDir: string): string {
  const said = texts
    .map((text) => text.trimEnd())
    .filter((text) => text !== '')
    .join('\n');
  return hideFolder(said, runDir);
}

interface Refusal {
  readonly what: string;
  readonly why: string;
}

/** Why a command failed, in one line: its error, or else the first line of its output. */
export function describeFailure({ document, out, err }: Invoked, runDir: string): string {
  const { error } = (document ?? {}) as CommandEnding;
  return hideFolder((error?.what ?? (out || err)).trim().split('\n')[0]!, runDir);
}

/** True for a load that did fewer operations than its `--min`. */
export function isThin(document: object | null): boolean {
  return document !== null && 'thin' in document && document.thin === true;
}

/** The event that a command caused; null if it changed nothing. `up` always changes something. */
export function eventOf(document: object | null): number | null {
  const { event, changed, schema } = (document ?? {}) as Readonly<Record<string, unknown>>;
  return typeof event === 'number' && (changed === true || schema === 'replab.up/1') ? event : null;
}

/** The output of a step, and below it what was measured if the machine was busy. */
export function saidWithBusy({ said, busy }: { readonly said: string; readonly busy?: string }): string {
  return busy === undefined ? said : `${said}\n${busy}`;
}
