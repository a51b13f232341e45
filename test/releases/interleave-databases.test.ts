// @module-tag slow
// Each commit replays one trial per database. The nightly tier runs the rest.
import { POSTGRES, REDIS, TRACING } from '../suite/requirements.ts';
import { keepWarm } from '../suite/warm-commands.ts';
import { describeTrials } from './describe-trials.ts';

keepWarm();

const postgres = { wallet: 'postgres', needs: [TRACING, POSTGRES], tags: ['nightly'] };
const redis = { wallet: 'redis', needs: [TRACING, REDIS], tags: ['nightly'] };

describeTrials('0.5.0', postgres);
describeTrials('0.5.0', { ...redis, onCommit: 'wallet.test-redis-1' });
describeTrials('0.6.0', { ...postgres, onCommit: 'wallet.test-postgres-1' });
describeTrials('0.6.0', redis);
describeTrials('0.7.0', postgres);
describeTrials('0.7.0', redis);
describeTrials('0.8.0', postgres);
