import { inputLimits } from '../../lib/input-limits.ts';

/**
 * Limits on what a store accepts and returns. Keys, values and entries are measured in bytes of their JSON form in
 * UTF-8, because that is what is logged and sent: plain text counts as itself, a quote or a line break as two bytes.
 */
export const maxKeyBytes = inputLimits.key.bytes;
export const maxValueBytes = inputLimits.value.bytes;

/**
 * The limit for the rows of one log entry. A write of one key always fits (its old value, new value and result are
 * 24 MiB at most), so every value can be deleted. Only a DEL of many keys can be refused because of it. An entry of
 * this size fits into a message, which can have 64 MiB.
 */
export const maxEntryBytes = 32 * 1024 * 1024;

/** Characters of keys and values in one page of a scan; one pair always fits. */
export const maxPageChars = 1024 * 1024;

/** A retry of a write is recognised while its sequence number (`seq`) is within this many of the client's newest. */
export const dedupeWindow = 128;

/** A put is refused if it would leave this many other values of its key. */
export const maxSiblings = 64;

/**
 * The limit for a value in a cluster with several leaders. A leader must accept the concurrent versions of all others,
 * and an entry with all of them must fit into a message.
 */
export const maxVersionBytes = 1024 * 1024;

/** The longest time for which a transaction stays open. A client that has gone must not block all writes for ever. */
export const maxHoldMs = 3_600_000;

/** The results of one request of SQL have at most this many rows, and about this many characters. One row always fits. */
export const maxResult = { rows: 10_000, chars: 4 * 1024 * 1024 };

/** The memory limit of the child process for slow SQL. A runaway sort would fill the machine within the time limit. */
export const maxSqlMemoryBytes = 1024 * 1024 * 1024;
