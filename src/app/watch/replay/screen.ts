import type { WatchedRun } from '../watched.ts';
import { OnTerminal, sizeOf } from '../on-terminal.ts';
import type { ScreenIo } from '../../cli/screen-io.ts';
import { Renderer } from '../renderer.ts';
import type { KeyEffect } from '../view-state.ts';
import { Player } from './player.ts';

/** A timer that is later than this was suspended, and the replay does not make up for that time. */
const maxLateMs = 1000;
const minIntervalMs = 15;

/** Plays a run until the user leaves or the signal aborts. Gives the terminal back before it returns or throws. */
export async function showReplay(replay: WatchedRun, io: ScreenIo): Promise<void> {
  const everyMs = Math.max(minIntervalMs, replay.options.everyMs);
  const player = new Player(replay, { called: io.called, size: sizeOf(io.stdout) });
  const stage = new Renderer(player.model, everyMs, carryOut);
  const terminal = new OnTerminal<void>(io, stage, (size) => {
    player.model.resize(size);
    stage.changed(true);
  });
  let timer: NodeJS.Timeout | undefined;

  /** A timer runs only while the replay plays. */
  function keepPlaying(): void {
    if (!player.isPlaying || timer !== undefined) return;
    const since = performance.now();
    timer = setTimeout(() => {
      timer = undefined;
      player.play(Math.min(performance.now() - since, everyMs + maxLateMs));
      keepPlaying();
      stage.changed(true);
    }, everyMs);
  }

  function carryOut(effect: KeyEffect | null): void {
    if (effect?.kind === 'move') {
      player.move(effect.move);
      stage.changed(true);
    }
    keepPlaying();
    if (effect?.kind === 'leave') terminal.end();
    else if (effect?.kind === 'interrupt' || effect?.kind === 'suspend' || effect?.kind === 'redraw')
      terminal.carryOut(effect.kind);
  }

  try {
    await terminal.show(keepPlaying);
  } finally {
    clearTimeout(timer);
    stage.stop();
  }
}
