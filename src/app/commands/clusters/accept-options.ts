import { flag, text, withCompletion } from '../params.ts';
import { files } from '../shared/completes.ts';

export const acceptOptions = {
  accept: flag('write the present results to the file of accepted results, so that only new ones fail'),
  accepted: withCompletion(
    files,
    text('FILE', 'the file of accepted results, or none (default: replab.accepted.yaml beside replab.yaml)'),
  ),
};
