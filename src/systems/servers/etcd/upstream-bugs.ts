import type { UpstreamBug } from '../toolkit.ts';

const REPOSITORY = 'https://github.com/etcd-io/etcd';

/** The faults after which members can differ for other reasons. */
const DAMAGE = ['kill', 'power loss', 'disk error', 'full disk', 'corruption'];

/** The fixed releases are from etcd's changelogs. */
export const UPSTREAM_BUGS: readonly UpstreamBug[] = [
  {
    about: 'a watch misses a deletion if the store is compacted at its revision',
    link: `${REPOSITORY}/issues/18089`,
    anomalies: ['watch-gap', 'watch-split'],
    message: /(skipped|lacks) the deletion of/,
    after: ['compact (maintenance)'],
    versions: [
      { since: '3.4', fixedIn: '3.4.34' },
      { since: '3.5', fixedIn: '3.5.16' },
    ],
  },
  {
    about: 'a requested progress notification overtakes the events of a watch',
    link: `${REPOSITORY}/pull/15697`,
    anomalies: ['early-progress'],
    versions: [
      { since: '3.4', fixedIn: '3.4.25' },
      { since: '3.5', fixedIn: '3.5.8' },
    ],
  },
  {
    about: 'a member panics after its defragmentation has failed',
    link: `${REPOSITORY}/issues/18810`,
    anomalies: ['crashed'],
    message: /nil pointer dereference.*bbolt\.\(\*Tx\).*backend\./s,
    after: ['disk error', 'full disk'],
    operation: /defragment/i,
    versions: [
      { since: '3.4', fixedIn: '3.4.35' },
      { since: '3.5', fixedIn: '3.5.17' },
    ],
  },
  {
    about: 'a member panics if it handles a request while it is being removed',
    link: `${REPOSITORY}/issues/21966`,
    anomalies: ['crashed'],
    message: /failed to find local ID/,
    versions: [{ since: '3.4' }],
  },
  {
    about: '--force-new-cluster keeps a learner that is in a snapshot',
    link: `${REPOSITORY}/issues/20893`,
    anomalies: ['procedure-stuck'],
    message: /members instead of 1, because it has kept a learner/,
    // Version 3.4 never got the fix.
    versions: [
      { since: '3.4', fixedIn: '3.5.25' },
      { since: '3.6', fixedIn: '3.6.6' },
    ],
  },
  {
    about: 'a transaction that is rejected because of one of its reads takes effect on the other members',
    link: `${REPOSITORY}/issues/18667`,
    anomalies: ['unequal-replicas'],
    message: /store revision/,
    operation: /"Txn".*request_range.*(has been compacted|future revision|permission denied)/,
    without: DAMAGE,
    versions: [{ since: '3.4', fixedIn: '3.7' }],
  },
  {
    about: 'a former leader revokes leases that the new leader has renewed',
    link: `${REPOSITORY}/issues/15247`,
    anomalies: ['early-expiry'],
    after: ['pause', 'slow disk'],
    without: DAMAGE,
    // Version 3.5.30 still shows this symptom, but its cause there is not confirmed.
    versions: [
      { since: '3.4', fixedIn: '3.4.31' },
      { since: '3.5', fixedIn: '3.5.13' },
    ],
  },
  {
    about: 'a lock is granted to a waiter whose lease has ended',
    link: `${REPOSITORY}/pull/11408`,
    anomalies: ['lock-without-lease'],
    // Version 3.4 never got the fix.
    versions: [{ since: '3.4', fixedIn: '3.5' }],
  },
  {
    about: 'a transaction that deletes an open range and updates a key in it crashes the server',
    link: 'found/servers/etcd-transaction-panic',
    anomalies: ['crashed'],
    message: /unexpected error during txn.*key not found/s,
    operation: /"Txn".*"ignore_(lease|value)":true/,
    without: DAMAGE.filter((fault) => fault !== 'kill'),
  },
];
