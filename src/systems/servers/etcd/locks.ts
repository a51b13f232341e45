import type { LockStore, Resource } from '../shared/leased-locks.ts';
import type { Nanos } from '../toolkit.ts';
import {
  base64,
  put,
  type RangeAnswer,
  revisionOf,
  storedValue,
  type TxnAnswer,
  unchangedSince,
} from './api.ts';

type Call = <T>(method: string, request: object) => Promise<T>;

/**
 * Implements each lock as a key with a lease, as is usual in etcd. The client that creates the key holds the lock, and
 * the key's creation revision is the fencing token.
 */
export function etcdLocks(leaseDuration: Nanos, ask: Call): LockStore<number> {
  return {
    async acquire(name) {
      const { ID: lease } = await ask<{ ID: string }>('lease/grant', { TTL: Math.ceil(leaseDuration / 1e9) });
      const key = `lock/${name}`;
      const { succeeded, header } = await ask<TxnAnswer>('kv/txn', {
        compare: [unchangedSince(key, '0')],
        success: [put(key, null, lease)],
      });
      if (succeeded) return { token: Number(header.revision), entry: Number(header.revision) };
      // The lease would expire anyway, so there is no need to wait for the response.
      void ask('lease/revoke', { ID: lease }).catch(() => {});
      return null;
    },
    async release(name, revision) {
      // Delete the key only if it still has the revision at which this client created it.
      const key = `lock/${name}`;
      const { succeeded } = await ask<TxnAnswer>('kv/txn', {
        compare: [unchangedSince(key, String(revision))],
        success: [{ request_delete_range: { key: base64(key) } }],
      });
      return succeeded === true;
    },
    async resource(name) {
      const key = `resource/${name}`;
      const read = await ask<RangeAnswer>('kv/range', { key: base64(key) });
      return {
        current: storedValue(read) as Resource | null,
        async replace(replacement) {
          const { succeeded } = await ask<TxnAnswer>('kv/txn', {
            compare: [unchangedSince(key, revisionOf(read))],
            success: [put(key, replacement)],
          });
          return succeeded === true;
        },
      };
    },
  };
}
