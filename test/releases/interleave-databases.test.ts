// @module-tag slow
// @module-tag randomized
import { EFFORT } from '../effort.ts';
import { POSTGRES, REDIS, TRACING } from '../suite/requirements.ts';
import { describeTrials } from './describe-trials.ts';

describeTrials('postgres', [TRACING, POSTGRES], EFFORT);
describeTrials('redis', [TRACING, REDIS], EFFORT);
