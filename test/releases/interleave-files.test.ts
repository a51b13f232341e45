// @module-tag slow
// @module-tag gate
// CI replays one trial of 0.6.0, and runs every test of the older format. The gate and the nightly tier run all.
import { IS_GATE, nightlyUnless } from '../suite/tags.ts';
import { describeTrials } from './describe-trials.ts';

describeTrials('0.5.0', { wallet: 'files' });
describeTrials('0.6.0', { wallet: 'files', onCommit: 'wallet.test-files-1', ...nightlyUnless(IS_GATE) });
