import { otherLabsOf, testControls } from './controls.ts';

testControls(otherLabsOf('single-leader'));
