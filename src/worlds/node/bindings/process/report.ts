import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { ONLY_TRIED, unusable } from '../refused.ts';

/** Version of the C library in reports, the same on every machine: packages look for it to choose their native addon. */
const C_LIBRARY = '2.36';

/**
 * `internalBinding('report')`: reports have little more than the C library, and none is written. Their settings are there, since Node's library reads
 * them, and changes one for `node:domain`.
 */
export function report(owner: Owner, real: Binding): Binding {
  const settings = Object.keys(real).filter((name) => /^(set|should|get)(?!Report$)/.test(name));
  return {
    ...unusable('process.report', ONLY_TRIED)(owner, real),
    getReport() {
      const { version: nodejsVersion, arch, platform } = owner.realm.process!;
      const header = {
        event: 'JavaScript API',
        nodejsVersion,
        glibcVersionRuntime: C_LIBRARY,
        arch,
        platform,
      };
      return JSON.stringify({ header, sharedObjects: [] });
    },
    ...Object.fromEntries(settings.map((name) => [name, () => false])),
  };
}
