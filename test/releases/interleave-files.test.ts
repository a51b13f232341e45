// @module-tag slow
// @module-tag gate
// CI replays one trial each of 0.6.0 and 0.7.0, and runs every test of the format of 0.5.0. The nightly tier runs all.
import { IS_GATE, nightlyUnless } from '../suite/tags.ts';
import { keepWarm } from '../suite/warm-commands.ts';
import { describeTrials } from './describe-trials.ts';

keepWarm();

describeTrials('0.5.0', { wallet: 'files' });
describeTrials('0.6.0', { wallet: 'files', onCommit: 'wallet.test-files-1', ...nightlyUnless(IS_GATE) });
describeTrials('0.7.0', { wallet: 'files', onCommit: 'wallet.test-files-1', tags: ['nightly'] });
describeTrials('0.8.0', { wallet: 'files', tags: ['nightly'] });
