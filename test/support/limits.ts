/**
 * Tests have two kinds of time limits.
 *
 * - A limit that is not meant to expire, such as the wait for a follower to catch up, is `longLimit`. It costs nothing
 *   in a green run, and a shorter one fails on a busy machine.
 * - A limit that is meant to expire is short, and guards something that cannot succeed: `put x 1 --timeout 1s` with
 *   `--sync all` and an isolated follower. A slow machine then changes only how long the test takes.
 */
export const longLimitMs: number = 60_000;

/** `longLimitMs` for a command line: `ok('wait', 'caught-up', '--timeout', longLimit)`. */
export const longLimit: string = `${longLimitMs / 1000}s`;

/** Ends a test or hook that hangs. A wait inside it says what it waited for, so its limit must expire first. */
export const testLimitMs: number = 10 * longLimitMs;
