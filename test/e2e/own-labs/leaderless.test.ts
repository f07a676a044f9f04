import { otherLabsOf, testControls } from './controls.ts';

testControls(otherLabsOf('leaderless'));
