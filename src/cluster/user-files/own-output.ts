/**
 * Tells replab's own output from a file of the user, by how it begins. `<testsuites name="replab sweep"` is an earlier JUnit report,
 * which a new one may replace. `<testsuites name="pytest"` is not.
 */
import { tryOr } from '../../lib/try-or.ts';
import { readFilePart } from '../os/file-part.ts';

/** A CI server keeps outputs between runs, so each pattern has to match those of every release. */
const signatures = {
  'JUnit report': /^<\?xml [^>]*>\s*<testsuites name="replab /,
  'HTML report': /^<!doctype html>.*<\/head><body><header><span><b>replab<\/b> \d/s,
  slide:
    /^<\?xml [^>]*>\s*<svg [^>]* role="img"><title>[^<]*<\/title>(?:<desc>[^<]*<\/desc>)?<rect width="1280" height="720" /,
  comparison: /^<[^>]*>\s*<(?:svg|html) class="replab-compare"/,
  playground: /^<!doctype html>.*<title>replab playground<\/title>/s,
  'exported history': /^\{:index 0 :type :invoke :process \d+ :f :txn :value \[.*\]\}\r?\n/,
  'answer file': /^\{\s*"schema": ?"replab\.answers\//,
} as const;

export type OutputKind = keyof typeof signatures;

/** Enough for the style sheet of a report, which stands before its signature. */
const headBytes = 256 * 1024;

/** False for a file that cannot be read. */
export function isOwnOutput(path: string, kind: OutputKind): boolean {
  // TextDecoder drops a byte order mark.
  const head = tryOr(() => new TextDecoder().decode(readFilePart(path, headBytes, () => 0).bytes), '');
  return signatures[kind].test(head);
}
