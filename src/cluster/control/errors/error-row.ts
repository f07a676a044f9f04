import { exactDuration, parseDuration } from '../../../lib/duration.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { exitCodes, type ExitCode } from './exit-codes.ts';
import type { Facts } from '../message.ts';

export interface ErrorRow {
  readonly exit: ExitCode;
  /** True: the requested operation certainly did not happen. False: it may have happened, or may still happen. */
  readonly definite: boolean;
  /** Sentences for the user: what went wrong, why, and the command that fixes it. */
  what(facts: Facts): string;
  why(facts: Facts): string;
  fix(facts: Facts): string;
}

type Text = string | ((facts: Facts) => string);

export function row(
  exit: ExitCode,
  what: Text,
  why: Text,
  fix: Text,
  definite: boolean = exit !== exitCodes.unknown,
): ErrorRow {
  return { exit, definite, what: filled(what), why: filled(why), fix: filled(fix) };
}

function filled(text: Text): (facts: Facts) => string {
  return typeof text === 'string' ? () => text : text;
}

/** The option ` -c t1` for a command in a text; empty when the cluster is not known. */
export function c({ cluster }: Facts): string {
  return typeof cluster === 'string' ? ` -c ${cluster}` : '';
}

/** The reason that the error was thrown with, as a sentence; else the usual reason. */
export function detail(facts: Facts, otherwise: string): string {
  const given = facts.detail;
  if (typeof given !== 'string' || given === '') return otherwise;
  // Capitalizes a word, but not the name of a file or a node.
  const sentence = /^[a-z]+[ ,]/.test(given) ? given.charAt(0).toUpperCase() + given.slice(1) : given;
  return /[.!?]$/.test(sentence) ? sentence : `${sentence}.`;
}

/** The cause that was found by looking at the cluster, such as a node that does not answer; else `otherwise`. */
export function because(facts: Facts, otherwise: string): string {
  return typeof facts.because === 'string' ? `${facts.because}.` : otherwise;
}

/** The condition that was not met in time, with its cause. The cause is left out when it would repeat the condition. */
export function whyLate(facts: Facts): string {
  const missing = detail(facts, '');
  const cause = because(facts, '');
  if (missing === '') return cause || 'It had not happened when the time was up.';
  return typeof facts.awaited === 'string' || cause === '' ? missing : `${missing} ${cause}`;
}

/** The command that ends the cause, in backquotes; null when the cause is not known. */
export function remedy({ remedy: line }: Facts): string | null {
  return typeof line === 'string' ? `\`${line}\`` : null;
}

const verbs: Readonly<Record<string, string>> = {
  start: 'Start it',
  resume: 'Resume it',
  heal: 'End the fault',
  wait: 'Wait until it answers',
  promote: 'Make it lead',
  set: 'Change the setting',
  kill: 'Kill the leader',
  online: 'Bring it back',
  topology: 'Look at the edges',
  skip: 'Leave that entry out, although the data then differ',
  diff: 'Look at the keys',
  repair: 'Copy what the replicas lack',
};

/** Advice such as `Resume it: replab resume -c c1 n1` if the cause is known; else `otherwise`. */
export function endCause(facts: Facts, otherwise: string): string {
  const line = remedy(facts);
  if (line === null) return otherwise;
  if (String(facts.remedy).endsWith(' leader')) return `Wait for the failover: ${line}.`;
  if (String(facts.remedy).endsWith(' --force'))
    return `Go on with the disks that are left, which may lose writes: ${line}.`;
  if (String(facts.remedy).endsWith(' --wipe'))
    return `Give it an empty disk, which it fills from the leader: ${line}, then ${line.replace('kill', 'start').replace(' --wipe', '')}.`;
  if (/^replab node (-c \S+ )?rm /.test(String(facts.remedy)))
    return `Remove the node: ${line}. An empty disk does not help: only another kind of log allows different page sizes.`;
  const verb = verbs[line.split(' ')[1]!] ?? 'Do this';
  return `${line.endsWith(' all`') || line.includes(',') ? verb.replace(' it', ' them') : verb}: ${line}.`;
}

export function seeStatus(facts: Facts): string {
  return `See \`replab status${c(facts)}\`.`;
}

export function seeEvents(facts: Facts): string {
  return `See \`replab events${c(facts)}\`.`;
}

/** Says whether an interrupted command may have had an effect. */
export function whetherDone({ command, look, goesOn }: Facts): string {
  if (typeof goesOn === 'string') return goesOn;
  const maybe = 'may have taken effect, or may still do so.';
  if (typeof look === 'string') return `\`${command}\` ${maybe}`;
  return command === undefined
    ? 'The command did not finish. It changes nothing.'
    : `A command that changes something ${maybe}`;
}

export function lookForIt({ command, look }: Facts): string {
  if (typeof look === 'string') return `Check before you repeat it: \`${look}\`.`;
  return command === undefined ? 'Run it again if you need it.' : 'Check what it did before you repeat it.';
}

/** `"half" is not a valid partition.` */
export function notValidFault({ text }: Facts): string {
  const [, kind, words] = /^(\S+) (.+)$/s.exec(String(text)) ?? [];
  if (words === undefined) return `${text} is not a valid fault.`;
  return `${JSON.stringify(words)} is not a valid ${kind}${kind === 'link' || kind === 'disk' ? ' fault' : ''}.`;
}

/** A key, quoted as the user has to type it. */
export function wordOf(key: Facts[string] | undefined): string {
  const text = String(key ?? 'KEY');
  return `${text.startsWith('-') ? '-- ' : ''}${quoteWord(text)}`;
}

/**
 * Says which nodes have a write that too few nodes have. In a mode with a leader, the answer does not name the other
 * nodes.
 */
export function whereWritten(f: Facts): string {
  if (f.holders === '') return 'No node is known to have it.';
  if (typeof f.holders === 'string') return `Only these nodes are known to have it: ${f.holders}.`;
  if (typeof f.copies !== 'number') return 'Too few replicas confirmed in time that they have it.';
  const { copies } = f;
  return `The leader has it${f.at ? ` at ${f.at}` : ''}, on ${copies} ${copies === 1 ? 'replica' : 'replicas'}: this is not enough for the setting \`sync\`${f.because ? `. ${f.because}` : ''}.`;
}

export function riskOfLoss({ holders, copies }: Facts): string {
  if (typeof holders === 'string') return '';
  if (typeof copies !== 'number')
    return 'In a cluster with a leader, the write is lost if a replica without it becomes the leader. ';
  return 'If a replica without it becomes the leader, the write is lost. ';
}

/** An option that allows at least a minute, and more than the time that has just run out. */
export function suggestTimeout(f: Facts): string {
  const parts = String(f.within).split(' ');
  const waitedMs = parts.reduce((sum, part) => sum + (parseDuration(part) ?? 0), 0);
  return `\`--timeout ${waitedMs > 30_000 ? exactDuration(2 * waitedMs) : '60s'}\``;
}
