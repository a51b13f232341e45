import { newerVersionError } from '../../../../histories/stored-version.ts';
import { UsageError } from '../../errors/usage-error.ts';
import { unsupportedSemantics } from '../../world/semantics.ts';
import { type SpecInput, specSchema } from '../schema.ts';
import { specVersion } from './format.ts';
import { withLocalPaths } from './project-paths.ts';
import { readText } from './read-text.ts';
import { readYaml, rewordZodMessage, type YamlFile } from './yaml-file.ts';

/** Reads a spec file. Throws a `UsageError` with `file:line:column` for each mistake. */
export function readSpecFile(file: string): YamlFile<SpecInput> {
  return parseSpec(readText(file, 'spec file'), file);
}

/** Parses the text of a spec file. Its paths are relative to the project of `file`. */
export function parseSpec(text: string, file: string): YamlFile<SpecInput> {
  const tooNew = newerVersionError('spec', { formatVersion: specVersion(text) });
  if (tooNew !== undefined) throw new UsageError(`${file}: ${tooNew}`);
  // A newer release may also have written settings that the schema rejects, so the version is checked first.
  const stamp = /^semantics: (\d+)$/m.exec(text)?.[1];
  const unsupported = stamp && unsupportedSemantics(Number(stamp));
  if (unsupported) throw new UsageError(`${file}: semantics: ${unsupported}`);
  const yaml = readYaml(specSchema, text, file);
  return { ...yaml, data: withLocalPaths(yaml.data, file) };
}

/**
 * Validates settings from command-line flags. `given` holds the raw values, arranged in the schema's shape.
 * Throws a `UsageError` with one line per mistake, prefixed with the flag's name from `nameOf`.
 */
export function readSpecFlags(
  given: Readonly<Record<string, unknown>>,
  nameOf: (path: readonly PropertyKey[]) => string,
): SpecInput {
  const parsed = specSchema.safeParse(given);
  if (parsed.success) return parsed.data;
  const lines = parsed.error.issues.map((issue) => `${nameOf(issue.path)}: ${rewordZodMessage(issue)}`);
  throw new UsageError(lines);
}
