import { X509Certificate } from 'node:crypto';
import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/**
 * The parts of `internalBinding('crypto')` behind `tls.setDefaultCACertificates`. The real trust store belongs to the thread, so a change
 * would reach all hosts and all later runs.
 */
export function rootCertificates({ realm }: Owner, real: Binding): Binding {
  let roots: ReadonlySet<string> | null = null;
  return {
    resetRootCertStore(bundles: readonly (string | ArrayBufferView)[]): void {
      const certificates = bundles.flatMap(certificatesIn);
      if (certificates.length === 0 && bundles.length > 0)
        throw Object.assign(new realm.global.Error('No valid certificates found in the provided array'), {
          code: 'ERR_CRYPTO_OPERATION_FAILED',
        });
      roots = new Set(certificates);
    },
    getUserRootCertificates: () => realm.global.Array.from(roots ?? []),
    startLoadingCertificatesOffThread() {},
    SecureContext: class SecureContext extends real.SecureContext {
      addRootCerts(): void {
        if (roots === null) super.addRootCerts();
        else for (const root of roots) this.addCACert(root);
      }
    },
  };
}

/** Splits a PEM bundle. Throws if a certificate is malformed. */
function certificatesIn(bundle: string | ArrayBufferView): string[] {
  const text =
    typeof bundle === 'string'
      ? bundle
      : Buffer.from(bundle.buffer, bundle.byteOffset, bundle.byteLength).toString();
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block).toString());
}
