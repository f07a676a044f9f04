import type { Context } from '../../../src/app/cli/command.ts';

/** A context that prints nothing and gets no signal. */
export function fakeContext(parts: Partial<Context> = {}): Context {
  return {
    signal: new AbortController().signal,
    takeSignals: () => () => {},
    progress() {},
    announce() {},
    show() {},
    ...parts,
  } as Context;
}
