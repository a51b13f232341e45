// @module-tag slow
// @module-tag randomized
import { POSTGRES, REDIS, TRACING } from '../suite/requirements.ts';
import { describeTrials } from './describe-trials.ts';

describeTrials('postgres', [TRACING, POSTGRES]);
describeTrials('redis', [TRACING, REDIS]);
