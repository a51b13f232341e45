import type { Semantics } from '../../../../core/world/semantics.ts';
import { typescriptModeOf } from '../../../node/modules/module-format.ts';
import { HOME } from '../../../traced/traced-host.ts';
import { HOST_SETUP, type HostSetup } from './program-for.ts';

/** Returns the defaults of traced programs under these semantics. */
export function hostSetupFor(semantics: Semantics): HostSetup {
  return {
    ...HOST_SETUP,
    ...(semantics.separateKernels && { home: HOME, serverSettings: {} }),
    typescript: typescriptModeOf(semantics),
  };
}
