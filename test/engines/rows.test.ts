import { expect, test } from 'vitest';
import { engines } from '../../src/engines/engines.ts';
import { programEngine } from '../../src/engines/program/program.ts';
import { exchangesFrames } from '../../src/model/spec.ts';

test.for([...engines, programEngine])('a recording knows whether $name sends frames', (engine) => {
  expect(exchangesFrames(engine.name)).toBe(engine.sendsFrames);
});
