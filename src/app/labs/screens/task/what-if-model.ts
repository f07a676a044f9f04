import type { WhatIf } from '../../player/what-if.ts';
import { safe } from '../../../text/line.ts';
import type { KeyHint } from '../../../watch/keys/key-hints.ts';
import { PromptModel, type PromptHead, type PromptHost } from './prompt-model.ts';

const help = [
  'Type commands of replab, such as `status`, `kill n2` or `help isolate`. These words have a meaning too:',
  '',
  '- `list` lists your commands, `undo` takes back the last one, and `again` all of them.',
  '- `quit` returns to the lab, as Esc does.',
  '',
  'Up repeats a line, and PageUp shows earlier output.',
].join('\n');

/** The prompt that the key `w` opens in a lab. */
export class WhatIfModel extends PromptModel {
  readonly #whatIf: WhatIf;
  readonly #title: string;

  constructor(whatIf: WhatIf, title: string, host: PromptHost) {
    super(whatIf, host);
    this.#whatIf = whatIf;
    this.#title = title;
    const markdown =
      "The lab's commands up to here run again on a second cluster. Try any command on it, such as `status`: the lab does not change.";
    this.entries = [{ markdown, paint: 'dim' }];
  }

  drawHead(): PromptHead {
    const { clusterName } = this.#whatIf;
    const left =
      clusterName === null
        ? ' What if '
        : ` What if ${this.glyphs.dot} cluster ${safe(clusterName, this.ascii)} `;
    return { title: this.#title, position: '', lines: [], left: [left], right: 'a second cluster' };
  }

  listKeys(): readonly KeyHint[] {
    return [
      { name: 'undo', does: '' },
      { name: 'again', does: '' },
      { name: 'help', does: '' },
      { name: 'Esc', does: 'back to the lab' },
    ];
  }

  protected escape(): void {
    this.host.onEnd('leave');
  }

  protected override listWords(): ReturnType<PromptModel['listWords']> {
    return { ...super.listWords(), help: () => this.answer({ markdown: help }, true) };
  }
}
