import type { Semantics } from '../../../../core/world/semantics.ts';
import { HOME } from '../../../traced/traced-host.ts';
import { HOST_SETUP, type HostSetup } from './program-for.ts';

/** Returns the defaults of traced programs under these semantics. */
export function hostSetupFor({ separateKernels, typescriptAsModules }: Semantics): HostSetup {
  return {
    ...HOST_SETUP,
    ...(separateKernels && { home: HOME, serverSettings: {} }),
    ...(typescriptAsModules && { typescript: 'legacy' }),
  };
}
