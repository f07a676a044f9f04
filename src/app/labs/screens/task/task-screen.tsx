import type { ReactElement } from 'react';
import { Body } from '../../../watch/components/body.tsx';
import { Footer } from '../../../watch/components/footer.tsx';
import { Headline } from '../../../watch/components/headline.tsx';
import { Prompt } from '../../../watch/components/prompt.tsx';
import { Rows } from '../../../watch/components/row.tsx';
import { Screen } from '../../../watch/components/screen.tsx';
import type { TaskFrame } from './frame.ts';

/** The screen of a task, and of "what if". */
export function TaskScreen({ frame }: { readonly frame: TaskFrame }): ReactElement {
  const { display, headline, goal, body, prompt, keys } = frame;
  return (
    <Screen display={display} keep="last">
      <Headline {...headline} />
      <Rows lines={goal} />
      <Body {...body} />
      <Prompt {...prompt} />
      <Footer keys={keys.slice(0, -1)} last={keys.slice(-1)} isDim />
    </Screen>
  );
}
