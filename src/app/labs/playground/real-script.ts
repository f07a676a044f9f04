/**
 * "Run this for real": a story as a shell script for a real cluster. A command of replab waits for its answer, but not for
 * the cluster, so the script waits wherever the story did:
 *
 *     replab put order book -c playground
 *     replab wait converged -c playground
 *     replab isolate n1 -c playground
 *
 * What no script can repeat gets a comment, and counts as a caveat.
 */
import { controls } from '../../../lib/controls.ts';
import { quoteLiterally } from '../../../lib/shell-words.ts';
import { findFrame, type PlayedStep, type Recording } from './recording.ts';
import { formatSetup } from './setup.ts';
import { noAnnotation, type Annotation } from './story.ts';

export interface RealScript {
  readonly lines: readonly string[];
  /** The number of comments about places at which a real run may differ. */
  readonly caveats: number;
}

export function writeRealScript(recording: Recording, annotation: Annotation = noAnnotation): RealScript {
  const { story, steps } = recording;
  const lines = [...listAnnotationComments(annotation), formatCommand(`up ${formatSetup(story.setup)}`)];
  let caveats = 0;
  for (const [i, step] of steps.entries()) {
    const found = listCaveats(recording, i);
    caveats += found.length;
    lines.push(...found.map((text) => `# ${text}`));
    if (step.command.kind !== 'drop') lines.push(formatCommand(step.line));

    const nextMs = story.steps[i + 1]?.afterMs ?? null;
    if (nextMs === null) lines.push(...listWaits(recording, step));
    else if (nextMs >= 500) lines.push(`sleep ${(nextMs / 1000).toFixed(1)}`);
  }
  return { lines: [...lines, formatCommand('status'), formatCommand('down')], caveats };
}

/**
 * A visitor's text is quoted also in a comment. An interactive zsh has no comments by default, and would run a pasted
 * `# $(reboot)`.
 */
function listAnnotationComments({ title, note }: Annotation): readonly string[] {
  const lines = `${title}\n${note}`.split('\n').map((line) => line.replace(controls, ' ').trim());
  return lines.filter((line) => line !== '').map((line) => `# ${quoteLiterally(line)}`);
}

/** Each line names the script's own cluster. Without `-c`, it would act on any cluster that the user has up. */
function formatCommand(line: string): string {
  return `replab ${line} -c playground`;
}

function listCaveats({ story, steps, flights }: Recording, index: number): readonly string[] {
  const { command, events, reply, isCutShort } = steps[index]!;
  if (command.kind === 'drop') {
    const flight = flights[command.flight];
    if (reply?.type !== 'ok' || flight === undefined) return [];
    const { label, from, to } = flight;
    return [
      `Not possible: no command drops one message, here ${quoteLiterally(label)} from ${from} to ${to}.`,
    ];
  }

  const caveats: string[] = [];
  const { afterMs } = story.steps[index]!;
  if (afterMs !== null)
    caveats.push(`May differ: this came ${afterMs} ms after the last step, before the cluster was at rest.`);
  const winner = events.find(({ name }) => name === 'failover-chosen')?.node;
  if (winner !== undefined)
    caveats.push(
      `May differ: real timeouts are random, so a node other than ${winner} may take over after this.`,
    );
  if (isCutShort) caveats.push('May differ: the cluster did not come to rest after this.');
  return caveats;
}

/** The commands that wait until a real cluster has done what the simulated one did after this step. */
function listWaits(
  recording: Recording,
  { command, atMs, activeUntilMs, reply }: PlayedStep,
): readonly string[] {
  const doneMs = reply?.atMs ?? atMs;
  const { snapshot } = findFrame(recording, activeUntilMs);
  // A real cluster has not converged while a fault holds messages back, even if all nodes have the same data.
  const isEqual =
    snapshot.health.shards[0]!.difference === '' && snapshot.faults.every(({ kind }) => kind === 'skew');
  const hasSpread = ['put', 'get', 'heal', 'start'].includes(command.kind);

  // Timeouts leave no condition to wait for.
  const seconds = Math.ceil((activeUntilMs - doneMs) / 1000);
  if (seconds > 1) return [`sleep ${seconds + 1}`];
  if (activeUntilMs === doneMs) return [];
  return isEqual && hasSpread ? [formatCommand('wait converged')] : ['sleep 1'];
}
