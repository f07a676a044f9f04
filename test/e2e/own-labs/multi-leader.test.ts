import { otherLabsOf, testControls } from './controls.ts';

testControls(otherLabsOf('multi-leader'));
