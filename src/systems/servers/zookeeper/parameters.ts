import { PADDING } from '../shared/padding.ts';
import { type Parameters, type ParameterValues, SECOND, SERVER_PARAMETERS } from '../toolkit.ts';

export const PARAMETERS = {
  sync: {
    type: 'boolean',
    default: true,
    about: 'whether a read first asks the server to catch up with the leader',
  },
  'force-sync': {
    type: 'boolean',
    default: true,
    about: 'whether a server syncs its log before it acknowledges a write',
  },
  reconfig: {
    type: 'boolean',
    default: false,
    omitsDefault: true,
    about: 'enables dynamic reconfiguration, and the maintenance operation reconfig',
  },
  lease: { type: 'duration', default: 3 * SECOND, about: "duration of a lock's lease" },
  ...PADDING,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
