import type { ReactElement } from 'react';
import { Body } from './components/body.tsx';
import { Footer } from './components/footer.tsx';
import { Headline } from './components/headline.tsx';
import { Prompt } from './components/prompt.tsx';
import { Rows } from './components/row.tsx';
import { renderRows, Screen } from './components/screen.tsx';
import { Tabs } from './components/tabs.tsx';
import type { WatchFrame } from './frame.ts';

/** The screen of `watch` and of a replay. */
export function WatchScreen({ frame }: { readonly frame: WatchFrame }): ReactElement {
  const { display, headline, facts, tabs, body, messages, prompt, caption, footer } = frame;
  return (
    <Screen display={display}>
      <Headline {...headline} />
      <Rows lines={facts} />
      {tabs && <Tabs {...tabs} />}
      <Body {...body} />
      <Rows lines={messages} />
      {prompt && <Prompt {...prompt} />}
      <Rows lines={caption} />
      {footer && <Footer {...footer} />}
    </Screen>
  );
}

/** The rows of that screen, without a terminal. */
export function renderFrame(frame: WatchFrame, colour: boolean): readonly string[] {
  return renderRows(<WatchScreen frame={frame} />, frame.display.size.columns, colour);
}
