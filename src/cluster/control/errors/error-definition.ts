/**
 * `defineError`, and the sentences that several errors share. A definition has an exit code and three texts, which are filled
 * with the *facts* that the error is thrown with. `new ReplabError('no-such-node', { node: 'n7', nodes: 'n1, n2' })` gives:
 *
 *     what   There is no node called n7.
 *     why    The cluster has n1, n2.
 *     fix    Name one of them.
 */
import { exactDuration, roundDuration } from '../../../lib/duration.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { exitCodes, type ExitCode } from './exit-codes.ts';
import { advise, formatAdvice, type Advice } from '../../../lib/advice.ts';
import type { DefinitionFacts } from './facts.ts';
import { capitalize } from '../../../lib/text.ts';

export interface ErrorDefinition<Name extends string> {
  readonly exit: ExitCode;
  /** True: the requested operation certainly did not happen. False: it may have happened, or may still happen. */
  readonly definite: boolean;
  what(facts: DefinitionFacts<Name>): string;
  why(facts: DefinitionFacts<Name>): string;
  fix(facts: DefinitionFacts<Name>): string;
}

type Text<Name extends string> = string | ((facts: DefinitionFacts<Name>) => string);

interface ErrorFields<Name extends string> {
  readonly exit: ExitCode;
  readonly what: Text<Name>;
  readonly why: Text<Name>;
  readonly fix: Text<Name>;
  /** By default, true unless the exit code is `unknown`. */
  readonly definite?: boolean;
}

/** `Name` lists the facts that the error takes, besides those of every error. */
export function defineError<Name extends string = never>(
  fields: ErrorFields<NoInfer<Name>>,
): ErrorDefinition<Name> {
  const { exit, what, why, fix, definite = exit !== exitCodes.unknown } = fields;
  return { exit, definite, what: toFunction(what), why: toFunction(why), fix: toFunction(fix) };
}

function toFunction<Name extends string>(text: Text<Name>): (facts: DefinitionFacts<Name>) => string {
  return typeof text === 'string' ? () => text : text;
}

/** The option ` -c t1` for a command in a text; empty when the cluster is not known. */
export function clusterFlag({ cluster }: DefinitionFacts): string {
  return typeof cluster === 'string' ? ` -c ${cluster}` : '';
}

/** The reason that the error was thrown with, as a sentence; else the usual reason. */
export function detail(facts: DefinitionFacts, otherwise: string): string {
  const given = facts.detail;
  if (typeof given !== 'string' || given === '') return otherwise;
  // Capitalizes a word, but not the name of a file or a node.
  const sentence = /^[a-z]+[ ,]/.test(given) ? capitalize(given) : given;
  return /[.!?]$/.test(sentence) ? sentence : `${sentence}.`;
}

/** The cause that a diagnosis of the cluster has found, such as a node that does not answer; else `otherwise`. */
export function because(facts: DefinitionFacts<'because'>, otherwise: string): string {
  return typeof facts.because === 'string' ? `${facts.because}.` : otherwise;
}

/** The condition that was not met in time, with its cause. The cause is left out when it would repeat the condition. */
export function whyLate(facts: DefinitionFacts<'because' | 'awaited'>): string {
  const missing = detail(facts, '');
  const cause = because(facts, '');
  if (missing === '') return cause || 'It had not happened when the time was up.';
  return typeof facts.awaited === 'string' || cause === '' ? missing : `${missing} ${cause}`;
}

/** The command that ends the cause, in backquotes; null when the cause is not known. */
export function remedy({ remedy: advice }: DefinitionFacts<'remedy'>): string | null {
  return advice ? quote(advice) : null;
}

function quote(advice: Advice): string {
  return `\`${formatAdvice(advice)}\``;
}

/** Joins commands as "`a`, then `b`". The command that ends the cause comes first, if one is known. */
export function afterRemedy(facts: DefinitionFacts<'remedy'>, ...steps: readonly string[]): string {
  return [remedy(facts), ...steps].filter((step) => step !== null).join(', then ');
}

export function removesNode({ command, words }: Advice): boolean {
  return command === 'node' && words[0] === 'rm';
}

/** The words that introduce a remedy, by its command. */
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

/** Advice such as `Resume it: replab resume -c c1 n1` if the cause is known; else `otherwise`. `later` are further steps. */
export function endCause(
  facts: DefinitionFacts<'remedy'>,
  otherwise: string,
  ...later: readonly string[]
): string {
  if (!facts.remedy) return otherwise;
  const { command, cluster, words, flags } = facts.remedy;
  const line = afterRemedy(facts, ...later);
  if (words[0] === 'leader' && flags['shard'] === undefined) return `Wait for the failover: ${line}.`;
  if (flags['force']) return `Go on with the disks that are left, which may lose writes: ${line}.`;
  if (flags['wipe'])
    return `Give it an empty disk, which it fills from the leader: ${afterRemedy(facts, quote(advise('start', cluster, words)), ...later)}.`;
  if (removesNode(facts.remedy))
    return `Remove the node: ${line}. An empty disk does not help: only another kind of log allows different page sizes.`;
  const verb = verbs[command] ?? 'Do this';
  const namesSeveral = words.some((word) => (typeof word === 'string' ? word === 'all' : word.length > 1));
  return `${namesSeveral ? verb.replace(' it', ' them') : verb}: ${line}.`;
}

/**
 * The advice to replace the cluster by another `kind`, a noun such as `a cluster with regions`. It does not advise a
 * second cluster, because the failed command would then fail again, for lack of `-c`.
 */
export function replaceCluster(facts: DefinitionFacts, kind: string, flags: Advice['flags'] = {}): string {
  const { cluster = null } = facts;
  const steps = [advise('down', cluster), advise('up', cluster, [], flags)];
  return `Remove ${cluster ?? 'this cluster'} with its data, and start ${kind}: ${steps.map(quote).join(', then ')}.`;
}

export function seeStatus(facts: DefinitionFacts): string {
  return `See \`replab status${clusterFlag(facts)}\`.`;
}

export function seeEvents(facts: DefinitionFacts): string {
  return `See \`replab events${clusterFlag(facts)}\`.`;
}

/** The facts about an aborted command. `look`: the command line that checks its effect. `goesOn`: a sentence on what continues. */
export type AbortFact = 'command' | 'look' | 'goesOn';

/** Says whether an interrupted command may have had an effect. */
export function whetherDone({ command, look: check, goesOn }: DefinitionFacts<AbortFact>): string {
  if (typeof goesOn === 'string') return goesOn;
  const maybe = 'may have taken effect, or may still do so.';
  if (typeof check === 'string') return `\`${command}\` ${maybe}`;
  return command === undefined
    ? 'The command did not finish. It changes nothing.'
    : `A command that changes something ${maybe}`;
}

/** The fix that goes with `whetherDone`. */
export function adviseEffectCheck({ command, look: check }: DefinitionFacts<'command' | 'look'>): string {
  if (typeof check === 'string') return `Check before you repeat it: \`${check}\`.`;
  return command === undefined ? 'Run it again if you need it.' : 'Check what it did before you repeat it.';
}

/** `"half" is not a valid partition.` */
export function notValidFault({ text, fault }: DefinitionFacts<'text' | 'fault'>): string {
  const [kind, ...rest] = fault ?? [];
  const words = rest.join(' ');
  if (words === '') return `${text} is not a valid fault.`;
  return `${JSON.stringify(words)} is not a valid ${kind}${kind === 'link' || kind === 'disk' ? ' fault' : ''}.`;
}

/** A key, quoted as the user has to type it. */
export function wordOf(key: string | null | undefined): string {
  const text = key ?? 'KEY';
  return `${text.startsWith('-') ? '-- ' : ''}${quoteWord(text)}`;
}

/** Says which nodes have an under-replicated write. In a mode with a leader, the response has only the number of `copies`. */
export function whereWritten(facts: DefinitionFacts<'holders' | 'copies' | 'at' | 'because'>): string {
  if (facts.holders === '') return 'No node is known to have it.';
  if (typeof facts.holders === 'string') return `Only these nodes are known to have it: ${facts.holders}.`;
  if (typeof facts.copies !== 'number') return 'Too few replicas confirmed in time that they have it.';
  const { copies } = facts;
  return `The leader has it${facts.at ? ` at ${facts.at}` : ''}, on ${copies} ${copies === 1 ? 'replica' : 'replicas'}: this is not enough for the setting \`sync\`${facts.because ? `. ${facts.because}` : ''}.`;
}

/** Warns that a failover can lose an under-replicated write. Empty if the response names the nodes that have it. */
export function riskOfLoss({ holders, copies }: DefinitionFacts<'holders' | 'copies'>): string {
  if (typeof holders === 'string') return '';
  if (typeof copies !== 'number')
    return 'In a cluster with a leader, the write is lost if a replica without it becomes the leader. ';
  return 'If a replica without it becomes the leader, the write is lost. ';
}

/** An option that allows at least a minute, and more than the time that has just run out. */
export function suggestTimeout(facts: DefinitionFacts<'withinMs'>): string {
  const waitedMs = roundDuration(facts.withinMs ?? 0);
  return `\`--timeout ${waitedMs > 30_000 ? exactDuration(2 * waitedMs) : '60s'}\``;
}
