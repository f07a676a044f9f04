import { expect, test } from 'vitest';
import { findLoaders } from '../../../../../src/app/commands/shared/project/loaders.ts';
import { listSteps } from '../../../../../src/app/commands/shared/project/scripts.ts';
import { enterProject } from '../../../../support/project.ts';

function judge(script: string, dependencies = {}) {
  enterProject({ 'package.json': JSON.stringify({ scripts: { test: script }, dependencies }) });
  return findLoaders(listSteps('npm test', '.'))[0]?.certainty ?? 'safe';
}

// As dotenv 17 and 18, dotenv-cli 11 and dotenvx 3 behave.
test.for([
  ['dx run --overload -- jest', 'certain'],
  ['dx run -- jest', 'safe'],
  ['dotenv-cli --override=true -- jest', 'certain'],
  // dotenv-cli takes any text for true.
  ['dotenv-cli --override=false -- jest', 'certain'],
  ['DOTENV_OVERRIDE=true node -r dotenv/config .', 'main-step'],
  ['DOTENV_OVERRIDE=off node -r dotenv/config .', 'safe'],
  ['DOTENV_OVERRIDE= node -r dotenv/config .', 'safe'],
  ['DOTENV_CONFIG_OVERRIDE=true node -r dotenv/config .', 'certain'],
  // dotenvx ignores the variable, but a library of the program may load dotenv.
  ['DOTENV_OVERRIDE=true dotenvx run -- jest', 'possible'],
  // These override only before version 18.
  ['DOTENV_CONFIG_OVERRIDE=false node -r dotenv/config .', 'possible'],
  ['node -r dotenv/config . dotenv_config_override=true', 'possible'],
])('the script `%s` is %s', ([script, certainty]) => {
  expect(judge(script!)).toBe(certainty);
});

test('a switch of dotenv is certain in a project that depends on dotenv', () => {
  expect(judge('DOTENV_CONFIG_OVERRIDE=true jest', { dotenv: '18' })).toBe('certain');
});
