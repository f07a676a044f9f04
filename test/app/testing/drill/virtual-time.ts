/** The drill polls with `node:timers/promises`. Here a minute of its polls takes a few milliseconds, and has only one order. */
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import os from 'node:os';
import timers from 'node:timers/promises';
import { longLimitMs } from '../../../support/limits.ts';

/** No test needs this long, so only a drill that never ends reaches it. */
const endlessMs = 600_000;

let clockMs = 0;
/** The timers, the earliest first. */
let due: { readonly atMs: number; fire(): void }[] = [];

/** The virtual time since the start of `inVirtualTime`. */
export function nowMs(): number {
  return clockMs;
}

/** Only `inVirtualTime` lets this time pass. */
export function elapse(ms: number): Promise<void> {
  const atMs = clockMs + ms;
  return new Promise((fire) => {
    if (ms < Infinity) due.splice(due.findLastIndex((one) => one.atMs <= atMs) + 1, 0, { atMs, fire });
  });
}

/** Runs `change` after this time, beside the caller. */
export function after(ms: number, change: () => unknown): void {
  void elapse(ms).then(change);
}

/** Runs `work` on a machine with two cores and no sockets. Its clock jumps to the next timer whenever all work waits. */
export async function inVirtualTime<T>(
  work: () => Promise<T>,
  { closedPortsRefuse = true } = {},
): Promise<T> {
  [clockMs, due] = [0, []];
  const wait = async (ms: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) => {
    await elapse(ms);
    signal?.throwIfAborted();
    return value;
  };
  const restore = patchProperties([
    [timers, 'setTimeout', wait],
    [performance, 'now', nowMs],
    [os, 'availableParallelism', () => 2],
    [net, 'createServer', () => new FakeSocket()],
    [net, 'connect', () => new FakeSocket().announce(closedPortsRefuse ? 'error' : 'connect')],
  ]);

  try {
    const state = { isSettled: false };
    const result = work().finally(() => (state.isSettled = true));
    result.catch(() => {});
    const realEnd = Date.now() + longLimitMs;
    for (;;) {
      // The next tick comes only when no promise has work left.
      await new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
      if (state.isSettled) return await result;
      // In a deadlock no timer is due, and the virtual clock stands still.
      if (clockMs > endlessMs || Date.now() > realEnd) throw new Error('the work does not end');
      const timer = due.shift();
      if (timer === undefined) await timers.setImmediate();
      else {
        clockMs = timer.atMs;
        timer.fire();
      }
    }
  } finally {
    restore();
  }
}

/** Also reaches the named imports of built-in modules. The result undoes that. */
export function patchProperties(
  rows: readonly (readonly [owner: object, name: string, value: unknown])[],
): () => void {
  const undos = rows.map(([owner, name, value]) => {
    const own = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    return () => (own ? Object.defineProperty(owner, name, own) : Reflect.deleteProperty(owner, name));
  });
  syncBuiltinESMExports();
  return () => {
    for (const undo of undos) undo();
    syncBuiltinESMExports();
  };
}

/** As much of a listener and of a connection as the check for refused connections uses. */
class FakeSocket extends EventEmitter {
  listen = () => this.announce('listening');
  close = () => this.announce('close');
  address = () => ({ port: 1 });
  destroy = () => {};

  announce(event: string): this {
    queueMicrotask(() => this.emit(event));
    return this;
  }
}
