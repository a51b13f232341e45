// @module-tag slow
// @module-tag gate
import { describeTrials } from './describe-trials.ts';

describeTrials('0.5.0', { wallet: 'files' });
describeTrials('0.6.0', { wallet: 'files' });
