import { createHash } from 'node:crypto';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { secretParameters } from '../../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { codeId } from '../../../run/user-files/tested-code.ts';

/** Identifies the code that a spec runs on this machine, and the values of its secret parameters. It imports the spec's modules. */
export async function codeOf(spec: TestSpec): Promise<string> {
  const test = resolveSpec(spec, await registryWith(spec));
  const parts = [codeId([test]), Object.entries(secretParameters(test.spec)).sort()];
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
}
