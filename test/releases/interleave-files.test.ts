// @module-tag slow
// @module-tag gate
import { describeTrials } from './describe-trials.ts';

describeTrials('files', []);
