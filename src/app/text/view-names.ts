/** The views of `watch`, as `--view` and the screen's tabs name them, in the order of their number keys. */
export const viewNames = ['map', 'overview', 'links', 'keys', 'events'] as const;
export type ViewName = (typeof viewNames)[number];
