/** Formats leaderless messages and replies for scenarios and failure reports, such as `store x = red (n1:1)`. */
import { formatActor } from '../../../replication/causality/actor.ts';
import { isBundle, unbundle } from '../../../replication/leaderless/bundles.ts';
import type { LeaderlessMessage } from '../../../replication/leaderless/message.ts';
import type { KeyVersions } from '../../../replication/leaderless/siblings.ts';
import type { Message } from '../../../replication/protocol.ts';
import type { Outcome, Result } from '../../../replication/requests/request.ts';
import type { VersionVector } from '../../../replication/causality/version-vector.ts';
import { excerpt, operationWords, SimWords } from '../words.ts';

class LeaderlessWords extends SimWords {
  override message(message: Message): string {
    if (isBundle(message))
      return unbundle(message)
        .map((part) => this.message(part))
        .join('; ');
    const known = message as LeaderlessMessage;
    switch (known.class) {
      case 'store':
        return `store ${known.key} = ${versionWords(known.versions)}`;
      case 'hint':
        return `hint for ${known.home}: ${known.key} = ${versionWords(known.versions)}`;
      case 'handoff':
        return `handoff of ${known.rows.map(([key]) => key).join(', ')}`;
      case 'repair':
        return `compare ${known.question.about}`;
      case 'repaired':
        return `answer about ${known.answer?.about ?? 'another layout'}`;
      case 'fetch':
        return `fetch ${known.key}`;
      case 'fetched':
        return `fetched ${versionWords(known.versions)}`;
      case 'forward':
        return `forward: ${operationWords(known.request.op)}`;
      case 'forwarded':
        return `forwarded: ${this.outcome(known.outcome)}`;
      default:
        return known.class;
    }
  }

  override isPulse(message: Message): boolean {
    return message.class === 'heartbeat';
  }

  override outcome(outcome: Outcome): string {
    if (outcome.type === 'refused') return `${super.outcome(outcome)}: ${outcome.detail ?? ''}`;
    const { copies, result } = outcome;
    const shown = result === undefined ? '' : `, ${resultWords(result)}`;
    if (outcome.type === 'ok') return `ok, copies ${copies}${shown}`;
    const known = outcome.holders === undefined ? '' : `, known to be on ${outcome.holders.join(' and ')}`;
    return `${super.outcome(outcome)}${known}${shown}`;
  }
}

export const leaderlessWords: SimWords = new LeaderlessWords();

/** `a|b (n1:1 n2:3)`: the values of a key, and its clock. */
function versionWords({ siblings, clock }: KeyVersions): string {
  const values = siblings.map(({ value }) => (value === null ? 'deleted' : excerpt(value)));
  return clock.length === 0 ? 'nothing' : `${values.join('|')} (${clockWords(clock)})`;
}

function clockWords(clock: VersionVector): string {
  return clock.map(([actor, counter]) => `${formatActor(actor)}:${counter}`).join(' ');
}

function resultWords(result: Result): string {
  if (result.kind === 'siblings') return `now ${result.values.map(excerpt).join('|') || 'absent'}`;
  return result.kind === 'count' ? `count ${result.count}` : result.kind;
}
