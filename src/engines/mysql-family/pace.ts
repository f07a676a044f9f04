/**
 * Puts the faults that slow replication into force on a MariaDB or MySQL follower, for each of its replication channels:
 *
 *     applyDelay: 5000       the channel gets a delay of 5 s (SOURCE_DELAY or MASTER_DELAY)
 *     applyDelay: 'paused'   its SQL thread stops
 *     isPatient              the link is slow, so the timeouts become endless, and the IO thread connects again
 *
 * It acts only on changes, so that settings which a user has made by hand stay.
 */
import { pollUntil } from '../../cluster/os/poll.ts';
import { endlessMs } from '../../cluster/servers/lagging.ts';
import type { Channel, FamilyAdmin } from './admin.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import { readNodeConfig } from '../../cluster/servers/setting-table.ts';

/** A channel that was connected gets this long to connect again. */
const reconnectMs = 2000;

export class ChannelPace {
  /** The delay and the state of the SQL thread, which a new channel gets too. */
  delaySeconds = 0;
  isPaused = false;
  /** The channels that `change` is reconnecting. They count as connected, or the leader would seem lost. */
  restarting: readonly string[] = [];
  readonly #admin: FamilyAdmin;
  /** The timeouts from before the link became slow; null while it is not. */
  #usualTimeouts: readonly number[] | null = null;

  constructor(admin: FamilyAdmin) {
    this.#admin = admin;
  }

  /** Brings all channels in line with the node's current faults. */
  async change(node: ServerView): Promise<void> {
    const { applyDelay = 0, isPatient } = node.readSetting();
    const isPaused = applyDelay === 'paused';
    const seconds = isPaused ? this.delaySeconds : Math.ceil(applyDelay / 1000);
    const hasUserTimeout = this.#admin.silenceVariable in readNodeConfig(node);
    const wantsEndlessTimeouts = isPatient === true;
    const hasEndlessTimeouts = this.#usualTimeouts !== null;
    const changesTimeouts = !hasUserTimeout && wantsEndlessTimeouts !== hasEndlessTimeouts;
    if (!changesTimeouts && seconds === this.delaySeconds && isPaused === this.isPaused) return;

    const channels = await this.#admin.listChannels();
    this.restarting = channels.filter(({ isHeard }) => isHeard).map(({ name }) => name);
    try {
      if (changesTimeouts) await this.#swapTimeouts();
      for (const channel of channels) {
        if (seconds !== this.delaySeconds) await this.#admin.setDelay(channel, seconds);
        else if (isPaused !== this.isPaused)
          await this.#admin.ask(
            this.#admin.formatSwitch(isPaused ? 'STOP' : 'START', channel.name, 'SQL_THREAD'),
          );

        // Only a new connection takes the timeout. During a pause, stopping the IO thread too makes MariaDB delete its relay
        // log. That is safe only while the link is merely slow, so that the source can send it again.
        const mayReconnect = channel.isReceiving && (!isPaused || wantsEndlessTimeouts);
        if (changesTimeouts && mayReconnect)
          for (const verb of ['STOP', 'START'] as const)
            await this.#admin.ask(this.#admin.formatSwitch(verb, channel.name, 'IO_THREAD'));
      }
      this.delaySeconds = seconds;
      this.isPaused = isPaused;
      if (wantsEndlessTimeouts || applyDelay !== 0) await this.#awaitStreams();
    } finally {
      this.restarting = [];
    }
  }

  /** Switches from the usual timeouts to endless ones, or back. */
  async #swapTimeouts(): Promise<void> {
    const { silenceVariable } = this.#admin;
    const [now] = await this.#admin.acting().readRows(`SELECT @@${silenceVariable}, @@connect_timeout`);
    const [silence, login] = this.#usualTimeouts ?? [endlessMs / 1000, endlessMs / 1000];
    await this.#admin.ask(`SET GLOBAL ${silenceVariable} = ${silence}, GLOBAL connect_timeout = ${login}`);
    this.#usualTimeouts = this.#usualTimeouts === null ? now!.map(Number) : null;
  }

  /** Waits for the channels to reconnect. A handshake has many round trips, so it must end before the link slows. */
  async #awaitStreams(): Promise<void> {
    const isAwaited = ({ name, isStreaming }: Channel): boolean =>
      this.restarting.includes(name) && !isStreaming;
    const areStreaming = async (): Promise<boolean> => !(await this.#admin.listChannels()).some(isAwaited);
    await pollUntil(areStreaming, { pauseMs: 10, withinMs: reconnectMs });
  }
}
