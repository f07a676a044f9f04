import { expect, test } from 'vitest';
import { listLinkActions, listNodeActions } from '../../../../src/app/labs/playground/actions.ts';
import { decodeLink, encodeLink } from '../../../../src/app/labs/playground/link.ts';
import { findCountdown } from '../../../../src/app/labs/playground/moment.ts';
import { listNextSteps } from '../../../../src/app/labs/playground/next-steps.ts';
import { Player } from '../../../../src/app/labs/playground/player.ts';
import { describeProtocol } from '../../../../src/app/labs/playground/protocol-caption.ts';
import { writeRealScript } from '../../../../src/app/labs/playground/real-script.ts';
import type { Recording } from '../../../../src/app/labs/playground/recording.ts';
import { recordStory } from '../../../../src/app/labs/playground/session.ts';
import { listNodes, listSettings, playModes } from '../../../../src/app/labs/playground/setup.ts';
import { createStory, noAnnotation, withSetting } from '../../../../src/app/labs/playground/story.ts';
import { describeCluster } from '../../../../src/app/labs/playground/summary.ts';
import { hash48 } from '../../../../src/lib/hash.ts';
import { createRng, type Rng } from '../../../../src/lib/rng.ts';

const clicks = 10;

function drawStory(rng: Rng) {
  const cluster = { mode: rng.pick(playModes), nodes: rng.pick([3, 3, 5]) };
  const settings = listSettings(cluster).filter(({ label }) => label !== null);
  const options = settings.map(({ name, choices }) => ` --${name} ${rng.pick(choices)}`).join('');
  const fitting = options.replace('quorum --fencing off', 'quorum');
  return createStory(`--mode ${cluster.mode} --nodes ${cluster.nodes}${fitting}`);
}

/** Clicks a message, a link or a node: at rest, during the last step, or at any earlier time. */
function clickAtRandom(player: Player, rng: Rng) {
  const { lengthMs } = player.pace;
  const fromMs = rng.pick([lengthMs, lengthMs, player.positionMs, player.positionMs, lengthMs * 0.7]);
  player.seek(fromMs + rng.next() * Math.min(1500, lengthMs - fromMs));

  const { moment } = player;
  const nodes = listNodes(moment.recording.story.setup);
  const a = rng.pick(nodes.slice(0, -1));
  const b = rng.pick(nodes.filter((id) => id > a));
  const share = findCountdown(moment, a)?.share ?? 0;
  expect(share).toBeLessThanOrEqual(1);
  const sentences = [
    ...player.sentences,
    describeProtocol(moment),
    describeCluster(moment.recording.story.setup, moment.frame),
  ];
  expect(sentences.join(' ')).not.toMatch(/undefined|null|NaN|[$@{]|of an error/);

  if (moment.flights.length > 0 && rng.chance(0.4))
    return player.act(`drop ${rng.pick(moment.flights).flight.number}`);
  const actions = rng.chance(0.25)
    ? listLinkActions(moment.frame, a, b)
    : listNodeActions(moment.recording, moment.frame, rng.pick(nodes));
  player.act((rng.chance(0.25) ? actions[0]! : rng.pick(actions)).line);
}

function fingerprint(recording: Recording) {
  const { steps, flights, frames, endMs } = recording;
  const { data, verdicts, snapshot } = frames.at(-1)!;
  const end = { endMs, data, verdicts: [...verdicts], summary: snapshot.health.summary };
  return { steps, end, flights: hash48(JSON.stringify(flights)), script: writeRealScript(recording) };
}

function expectExactReplay(seed: number) {
  const rng = createRng(seed);
  const player = new Player(drawStory(rng), rng.chance(0.2));
  for (let i = 0; i < clicks; i += 1) clickAtRandom(player, rng);

  const link = encodeLink(player.recording, noAnnotation);
  const played = fingerprint(player.recording);
  expect(fingerprint(recordStory(decodeLink(link).story)), link).toEqual(played);
  expect(
    player.recording.steps.filter(({ reply }) => reply === null),
    link,
  ).toEqual([]);
  expect(followNextSteps(player), link).toBe('ok');
}

/** Presses the first button below the caption until there is none, and then writes. */
function followNextSteps(first: Player) {
  let player = first;
  for (let presses = 0; presses < 10; presses += 1) {
    player.seek(Infinity);
    const [next] = listNextSteps(player.recording);
    if (next === undefined) {
      player.act('put fruit last');
      return player.recording.steps.at(-1)!.reply!.type;
    }
    if ('line' in next) player.act(next.line);
    else player = new Player(withSetting(player.recording.story, ...next.setting).story);
  }
  return 'the buttons lead in a circle';
}

test('the links of 10 random stories replay them exactly, no click throws, and none is a dead end', () => {
  for (let seed = 1; seed <= 10; seed += 1) expectExactReplay(seed);
});

test('so do the links of 190 more', { tags: 'full' }, () => {
  for (let seed = 11; seed <= 200; seed += 1) expectExactReplay(seed);
});
