import { flag, text, withCompletion } from '../../cli/params.ts';
import { files } from '../../cli/completes.ts';

export const acceptOptions = {
  accept: flag('record the current results as accepted, so that only new findings fail'),
  accepted: withCompletion(
    files,
    text('FILE', 'the file of accepted results, or none (default: replab.accepted.yaml beside replab.yaml)'),
  ),
};
