import { pollUntil } from '../../cluster/control/poll.ts';
import { endlessMs } from '../../cluster/servers/lagging.ts';
import type { MariaAdmin, MariaChannel } from '../mariadb/admin.ts';
import { quoteMysqlText } from './sql-text.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import { readNodeConfig } from '../../cluster/servers/setting-table.ts';

/** A channel that was connected gets this long to connect again. */
const reconnectMs = 2000;

/** Puts a lag and the timeouts for a slow link into force. It acts only on changes, so settings by hand stay. */
export class MariaPace {
  /** `MASTER_DELAY` and the state of the SQL thread, which a new channel gets too. */
  delaySeconds = 0;
  isPaused = false;
  /** The channels that are connected except for a change of their pace. That must not look like a lost leader. */
  restarting: readonly string[] = [];
  readonly #admin: MariaAdmin;
  /** False with several sources: without GTIDs, a transaction that came on two ways would be applied twice. */
  readonly #keepsRelayLog: boolean;
  /** The timeouts from before the link became slow; null while it is not. */
  #usualTimeouts: readonly number[] | null = null;

  constructor(admin: MariaAdmin, keepsRelayLog: boolean) {
    this.#keepsRelayLog = keepsRelayLog;
    this.#admin = admin;
  }

  async change(node: ServerView): Promise<void> {
    const { applyDelay = 0, isPatient } = node.readSetting();
    const isPaused = applyDelay === 'paused';
    const seconds = isPaused ? this.delaySeconds : Math.ceil(applyDelay / 1000);
    const changesTimeouts =
      !('slave_net_timeout' in readNodeConfig(node)) &&
      (isPatient === true) !== (this.#usualTimeouts !== null);
    if (!changesTimeouts && seconds === this.delaySeconds && isPaused === this.isPaused) return;
    const channels = await this.#admin.listChannels();
    this.restarting = channels.filter(({ isHeard }) => isHeard).map(({ name }) => name);
    try {
      if (changesTimeouts) await this.#swapTimeouts();
      for (const channel of channels) {
        if (seconds !== this.delaySeconds) await this.#setDelay(channel, seconds);
        else if (isPaused !== this.isPaused)
          await this.#admin.ask(`${isPaused ? 'STOP' : 'START'} SLAVE '${channel.name}' SQL_THREAD`);
        // Only a new connection takes the timeout. Under a pause that costs the relay log, so the source must be there.
        if (changesTimeouts && channel.isReceiving && (!isPaused || isPatient === true))
          await this.#admin.ask(
            `STOP SLAVE '${channel.name}' IO_THREAD; START SLAVE '${channel.name}' IO_THREAD`,
          );
      }
      [this.delaySeconds, this.isPaused] = [seconds, isPaused];
      if (isPatient === true || applyDelay !== 0) await this.#awaitStreams();
    } finally {
      this.restarting = [];
    }
  }

  async #swapTimeouts(): Promise<void> {
    const [now] = await this.#admin.acting().readRows('SELECT @@slave_net_timeout, @@connect_timeout');
    const [silence, login] = this.#usualTimeouts ?? [endlessMs / 1000, endlessMs / 1000];
    await this.#admin.ask(`SET GLOBAL slave_net_timeout = ${silence}, GLOBAL connect_timeout = ${login}`);
    this.#usualTimeouts = this.#usualTimeouts === null ? now!.map(Number) : null;
  }

  /**
   * `CHANGE MASTER` deletes the relay log, which may have the last copy of a write. So the server applies that log first,
   * unless it stays late and can fetch it again. It keeps the log only if it gets a position there, and uses no GTIDs.
   */
  async #setDelay({ name, isHeard, isReceiving }: MariaChannel, seconds: number): Promise<void> {
    const admin = this.#admin;
    await admin.ask(`STOP SLAVE '${name}'`);
    const { relay } = (await admin.listChannels()).find((one) => one.name === name)!;
    const staysLate = seconds > 0 && (this.delaySeconds > 0 || this.isPaused);
    if (this.#keepsRelayLog && (!staysLate || !isHeard)) {
      await admin.ask(`CHANGE MASTER '${name}' TO MASTER_DELAY = 0, MASTER_USE_GTID = no,
        RELAY_LOG_FILE = ${quoteMysqlText(relay.file)}, RELAY_LOG_POS = ${relay.position}; START SLAVE '${name}' SQL_THREAD`);
      const isBehind = (one: MariaChannel): boolean =>
        one.name === name && one.isApplying && !one.relay.isApplied;
      await pollUntil(async () => !(await admin.listChannels()).some(isBehind), { pauseMs: 10 });
    }
    await admin.ask(`STOP SLAVE '${name}'; CHANGE MASTER '${name}' TO MASTER_DELAY = ${seconds}, MASTER_USE_GTID = slave_pos;
      START SLAVE '${name}' ${isReceiving ? '' : 'SQL_THREAD'}`);
  }

  /** The handshake has many round trips, so it has to end before a delay of the link begins. */
  async #awaitStreams(): Promise<void> {
    const isAwaited = ({ name, isStreaming }: MariaChannel): boolean =>
      this.restarting.includes(name) && !isStreaming;
    const areStreaming = async (): Promise<boolean> => !(await this.#admin.listChannels()).some(isAwaited);
    await pollUntil(areStreaming, { pauseMs: 10, withinMs: reconnectMs });
  }
}
