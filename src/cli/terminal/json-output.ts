import { versionOf } from '../../../histories/stored-version.ts';

/** Formats an object for `--json`, and adds the version of the output format. */
export function jsonOutput(data: object, indent?: number): string {
  return JSON.stringify({ ...data, ...versionOf('output') }, null, indent);
}
