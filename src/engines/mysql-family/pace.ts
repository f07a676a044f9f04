import { pollUntil } from '../../cluster/os/poll.ts';
import { endlessMs } from '../../cluster/servers/lagging.ts';
import type { Channel, FamilyAdmin } from './admin.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import { readNodeConfig } from '../../cluster/servers/setting-table.ts';

/** A channel that was connected gets this long to connect again. */
const reconnectMs = 2000;

/** Puts a lag and the timeouts for a slow link into force. It acts only on changes, so settings by hand stay. */
export class ChannelPace {
  /** The delay and the state of the SQL thread, which a new channel gets too. */
  delaySeconds = 0;
  isPaused = false;
  /** The channels that are connected except for a change of their pace. That must not look like a lost leader. */
  restarting: readonly string[] = [];
  readonly #admin: FamilyAdmin;
  /** The timeouts from before the link became slow; null while it is not. */
  #usualTimeouts: readonly number[] | null = null;

  constructor(admin: FamilyAdmin) {
    this.#admin = admin;
  }

  async change(node: ServerView): Promise<void> {
    const { applyDelay = 0, isPatient } = node.readSetting();
    const isPaused = applyDelay === 'paused';
    const seconds = isPaused ? this.delaySeconds : Math.ceil(applyDelay / 1000);
    const changesTimeouts =
      !(this.#admin.silenceVariable in readNodeConfig(node)) &&
      (isPatient === true) !== (this.#usualTimeouts !== null);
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
        // Only a new connection takes the timeout. Under a pause that costs MariaDB its relay log, so the source must be there.
        if (changesTimeouts && channel.isReceiving && (!isPaused || isPatient === true))
          for (const verb of ['STOP', 'START'] as const)
            await this.#admin.ask(this.#admin.formatSwitch(verb, channel.name, 'IO_THREAD'));
      }
      [this.delaySeconds, this.isPaused] = [seconds, isPaused];
      if (isPatient === true || applyDelay !== 0) await this.#awaitStreams();
    } finally {
      this.restarting = [];
    }
  }

  async #swapTimeouts(): Promise<void> {
    const { silenceVariable } = this.#admin;
    const [now] = await this.#admin.acting().readRows(`SELECT @@${silenceVariable}, @@connect_timeout`);
    const [silence, login] = this.#usualTimeouts ?? [endlessMs / 1000, endlessMs / 1000];
    await this.#admin.ask(`SET GLOBAL ${silenceVariable} = ${silence}, GLOBAL connect_timeout = ${login}`);
    this.#usualTimeouts = this.#usualTimeouts === null ? now!.map(Number) : null;
  }

  /** The handshake has many round trips, so it has to end before a delay of the link begins. */
  async #awaitStreams(): Promise<void> {
    const isAwaited = ({ name, isStreaming }: Channel): boolean =>
      this.restarting.includes(name) && !isStreaming;
    const areStreaming = async (): Promise<boolean> => !(await this.#admin.listChannels()).some(isAwaited);
    await pollUntil(areStreaming, { pauseMs: 10, withinMs: reconnectMs });
  }
}
