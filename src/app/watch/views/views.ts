import type { ViewName } from '../../text/view-names.ts';
import type { View } from '../view.ts';
import { eventsView } from './events.ts';
import { keysView } from './keys.ts';
import { linksView } from './links.ts';
import { mapView } from './map.ts';
import { overviewView } from './overview.ts';

/** The views, by their names for `--view`. */
export const views: Readonly<Record<ViewName, View>> = {
  overview: overviewView,
  links: linksView,
  keys: keysView,
  events: eventsView,
  map: mapView,
};
