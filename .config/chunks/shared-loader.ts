/** dist/loader.js: the loader of all entries but the command line. Entries in one thread get the same modules. */
import { createLoader } from './loader.ts';

export const load = createLoader();
