import type { PageData } from './page-data.ts';

/** Returns one HTML document that needs no other file. */
export function renderPage(data: PageData): Promise<string> {
  throw new Error(`not built yet: ${data.title}`);
}
