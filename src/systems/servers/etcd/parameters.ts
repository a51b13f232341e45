import { PADDING } from '../shared/padding.ts';
import { type Parameters, type ParameterValues, SECOND, SERVER_PARAMETERS } from '../toolkit.ts';

export const PARAMETERS = {
  reads: {
    type: 'choice',
    of: ['linearizable', 'serializable'],
    default: 'linearizable',
    about: 'whether a read goes through the leader or is served by the local node',
  },
  lease: { type: 'duration', default: 3 * SECOND, about: "duration of a lock's lease" },
  ...PADDING,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
