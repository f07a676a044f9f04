import type { faultFields } from '../../replication/events/event-fields.ts';
import type { EventFields, FaultStartName } from '../../replication/events/event.ts';
import { isFaultStart } from '../event.ts';
import type { TrapEffect } from '../commit.ts';
import { shortenStatement } from '../trap-words.ts';
import { sayCount, sayIf, sayNames, sayTime, type EventSentences, type EventWords } from './sentence.ts';
import { customMode } from '../../replication/custom/mode.ts';

interface FaultWords {
  /** A `partition` or a `cut` is said to have "held back" messages, and any other `fault` to have "affected" them. */
  readonly noun: 'partition' | 'cut' | 'trap' | 'fault';
  /** The effect of the fault, from the words that follow its name in a command. */
  did(target: string, options: readonly string[]): string;
}

const faultWords: Readonly<Record<FaultStartName, FaultWords>> = {
  partition: {
    noun: 'partition',
    did: (target) => {
      const groups = target.split('/');
      const names = groups.flatMap((group) => group.split(','));
      // Groups may overlap, and a node in both is separated from neither.
      return groups.length === 2 && new Set(names).size === names.length
        ? `separated ${sayNames(groups[0])} from ${sayNames(groups[1])}`
        : `split the network (${target})`;
    },
  },
  cut: { noun: 'cut', did: (ends) => `blocked messages ${sayEnds(ends)}` },
  isolate: { noun: 'cut', did: (node) => `isolated ${node} from the other nodes` },
  link: {
    noun: 'fault',
    did: (ends, options) => {
      const shape = sayOptions(options.filter((word) => word !== '--both'));
      return `put ${shape} on the link ${sayEnds(ends)}${sayIf(options.includes('--both'), ' and back')}`;
    },
  },
  lag: {
    noun: 'fault',
    did: (target, [time]) => {
      const who = { '@followers': 'the followers', '@all': 'all nodes' }[target] ?? sayNames(target);
      return time === '--pause' ? `paused replication at ${who}` : `made ${who} lag by ${time}`;
    },
  },
  trap: { noun: 'trap', did: (effect, options) => `was armed: ${[effect, ...options].join(' ')}` },
  skew: { noun: 'fault', did: (node, options) => `skewed the clock of ${node}: ${sayOptions(options)}` },
  limit: { noun: 'fault', did: (node, [rate]) => `limited ${node} to a rate of ${rate}` },
  disk: {
    noun: 'fault',
    did: (node, [trouble, time]) => {
      if (trouble === 'slow') return `slowed the disk of ${node} by ${time}`;
      return trouble === 'full'
        ? `filled the disk of ${node}`
        : `set ${node} to lose unsynced data in a crash`;
    },
  },
};

function sayEnds(ends: string): string {
  const [from, to] = ends.split(':');
  return `from ${sayNames(from)} to ${sayNames(to)}`;
}

/** `--delay 1s --loss 5%` is `delay 1s, loss 5%`. */
function sayOptions(options: readonly string[]): string {
  return options.join(' ').replace(/^--/, '').replaceAll(' --', ', ');
}

function sayStart({ noun, did }: FaultWords): EventWords<EventFields[FaultStartName]> {
  const sentence = (_: string, { id, text, forMs, replaced }: EventFields[FaultStartName]): string => {
    const [, target = text, ...options] = text.split(' ');
    return [
      `The ${noun} ${id} ${did(target, options)}`,
      sayIf(forMs, ` for ${sayTime(forMs)}`),
      sayIf(noun !== 'trap' && options.includes('--reset'), ', and reset the connections'),
      sayIf(replaced, `; it replaced ${sayNames(replaced)}`),
    ].join('');
  };
  return { sentence, label: ({ text }) => text, ...(noun === 'trap' && { title: 'trap armed' }) };
}

function sayEnd(verb: string): EventWords<EventFields['healed']>['sentence'] {
  return (_, { ids, heldFrames, unhit }, log) => {
    const start = log.filter(isFaultStart).find(({ fields }) => fields.id === ids);
    const kind = start === undefined ? 'fault' : faultWords[start.name].noun;
    const [noun, it] = ids.includes(' ') ? ['faults', 'they'] : [kind, 'it'];
    if (noun === 'trap') return `The trap ${ids} ${verb}${sayIf(unhit, '; it had not fired')}`;
    const isProgram = log.some(({ name, fields }) => name === 'up' && fields.mode === customMode.name);
    // The field also counts messages that a fault delayed or dropped.
    const holds = !isProgram && kind !== 'fault' && start?.fields.text.includes('--reset') === false;
    return [
      `The ${noun} ${sayNames(ids)} ${verb}`,
      sayIf(
        heldFrames,
        `; ${it} had ${holds ? 'held back' : 'affected'} ${sayCount(heldFrames, isProgram ? 'message' : 'data message')}`,
      ),
      sayIf(unhit, `; ${unhit === ids ? it : sayNames(unhit)} had affected no data`),
    ].join('');
  };
}

interface TrapWords {
  readonly loss: string;
  did(node: string): string;
}

const trapWords: Readonly<Record<TrapEffect, TrapWords>> = {
  'lose-request': { loss: 'request lost', did: (node) => `kept ${node} from committing` },
  'lose-reply': { loss: 'reply lost', did: (node) => `dropped ${node}'s reply to` },
  hang: { loss: 'no reply', did: (node) => `withheld ${node}'s reply to` },
};

function chooseTrapWords({ effect, isDelay }: EventFields['trap-fired']): TrapWords {
  if (isDelay !== true) return trapWords[effect];
  return effect === 'lose-request'
    ? { loss: 'request delayed', did: (node) => `delayed ${node}'s commit of` }
    : { loss: 'reply delayed', did: (node) => `delayed ${node}'s reply to` };
}

export const faultSentences: EventSentences<keyof typeof faultFields> = {
  ...(Object.fromEntries(
    Object.entries(faultWords).map(([name, words]) => [name, sayStart(words)]),
  ) as Record<FaultStartName, EventWords<EventFields[FaultStartName]>>),
  'trap-fired': {
    sentence: (who, fired) =>
      `The trap ${fired.id} ${chooseTrapWords(fired).did(who)} ${shortenStatement(fired.statement)}`,
    loss: (fired) => `${chooseTrapWords(fired).loss}: ${shortenStatement(fired.statement)}`,
  },
  'unread-traffic': (_, { reason }) => `Commits may pass unseen, because ${reason}`,
  healed: { sentence: sayEnd('ended'), label: () => 'heal' },
  expired: { sentence: sayEnd('expired'), label: () => 'a fault ends', title: 'fault ended' },
};
