import type { ReactElement } from 'react';
import { Body } from '../../../watch/components/body.tsx';
import { Footer } from '../../../watch/components/footer.tsx';
import { Headline } from '../../../watch/components/headline.tsx';
import { Rows } from '../../../watch/components/row.tsx';
import { Screen } from '../../../watch/components/screen.tsx';
import type { LabFrame } from './frame.ts';

/** A page of a lab. */
export function LabScreen({ frame }: { readonly frame: LabFrame }): ReactElement {
  const { display, headline, heading, body, keys } = frame;
  return (
    <Screen display={display}>
      <Headline {...headline} />
      <Rows lines={[heading]} />
      <Body {...body} />
      <Footer keys={keys.slice(0, -1)} last={keys.slice(-1)} isDim />
    </Screen>
  );
}
