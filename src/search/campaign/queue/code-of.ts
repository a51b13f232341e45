import { resolveSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { codeId } from '../../../run/user-files/tested-code.ts';

/** Identifies the code that a spec runs on this machine. It imports the spec's modules. */
export async function codeOf(spec: TestSpec): Promise<string> {
  return codeId([resolveSpec(spec, await registryWith(spec))]);
}
