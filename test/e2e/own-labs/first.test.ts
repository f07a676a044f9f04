import { firstLabs, testControls } from './controls.ts';

testControls(firstLabs);
