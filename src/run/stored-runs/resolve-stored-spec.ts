import { readSpecFile } from '../../core/spec/file/read-spec.ts';
import { type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import { registryWith } from '../user-files/registry-with.ts';

/** Reads the spec file of a stored run, and loads the user's modules that it names. */
export async function resolveStoredSpec(file: string): Promise<ResolvedSpec> {
  const { data, locate } = readSpecFile(file);
  const { system = '', seed = 0 } = data;
  return resolveSpec({ ...data, system, seed }, await registryWith(data), locate);
}
