import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { OFTEN_PROBED, unsupportedBinding } from '../unsupported.ts';

/** The glibc version in reports, fixed for determinism. Packages read it to choose a native addon. */
const GLIBC_VERSION = '2.36';

/**
 * `internalBinding('report')`: a report contains little more than the glibc version, and cannot be written to a file.
 * The settings are stubs, because Node's library reads them and changes one for `node:domain`.
 */
export function report(owner: Owner, real: Binding): Binding {
  const settings = Object.keys(real).filter((name) => /^(set|should|get)(?!Report$)/.test(name));
  return {
    ...unsupportedBinding('process.report', OFTEN_PROBED)(owner, real),
    getReport() {
      const { version: nodejsVersion, arch, platform } = owner.realm.process!;
      const header = {
        event: 'JavaScript API',
        nodejsVersion,
        glibcVersionRuntime: GLIBC_VERSION,
        arch,
        platform,
      };
      return JSON.stringify({ header, sharedObjects: [] });
    },
    ...Object.fromEntries(settings.map((name) => [name, () => false])),
  };
}
