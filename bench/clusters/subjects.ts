import { join } from 'node:path';
import { ROOT } from '../as-user.ts';
import type { Edit } from './edit.ts';

/** A server and its module, without a mutation. */
export interface Subject {
  readonly name: string;
  /** Directories in bench/clusters, whose files are copied into one directory. */
  readonly sources: readonly string[];
  readonly module: string;
  /** An installed library, and the path of its copy. */
  readonly library?: { readonly from: string; readonly to: string; readonly packages: string };
  /** Changes that the mutants and their control share. */
  readonly edits?: readonly Edit[];
  /** The `sources` of the previous release, which is never mutated. */
  readonly previous?: readonly string[];
}

export interface Mutant {
  readonly name: string;
  readonly about: string;
  readonly subject: Subject;
  readonly edits: readonly Edit[];
  /** Matches `kind: message` of the anomalies that the mutation can cause. */
  readonly symptom: RegExp;
  /** The arguments of a `momus test` that fails with the mutation and passes without it. */
  readonly directed?: readonly string[];
  /** Whether the directed test starts in the previous release. */
  readonly needsUpgrade?: boolean;
}

export const GOPATH = '/usr/share/gocode';
export const RAFT = 'src/github.com/hashicorp/raft';

export const HASHICORP_RAFT: Subject = {
  name: 'hashicorp-raft',
  sources: ['servers/hashicorp-raft'],
  module: 'kv.mjs',
  library: {
    from: `${GOPATH}/${RAFT}`,
    to: RAFT,
    packages: 'golang-go golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev',
  },
};

/** The server of `HASHICORP_RAFT`, on a release from the Go module proxy. */
export const HASHICORP_RAFT_1_7_3: Subject = {
  name: 'hashicorp-raft-1.7.3',
  sources: ['servers/hashicorp-raft', 'servers/hashicorp-raft-1.7.3'],
  module: 'caught-up.mjs',
};

/** The server on one release of openraft. */
export function openraft(version: string): Subject {
  return {
    name: `openraft-${version}`,
    sources: ['servers/openraft'],
    module: 'kv.mjs',
    edits: [{ file: 'Cargo.toml', find: /(?<=openraft = \{ version = "=)[\d.]+/, replace: version }],
  };
}

/** Crashes in most runs of a campaign: a setting or a maintenance operation triggers a snapshot. */
export const CRASHING_RAFT: Subject = {
  ...HASHICORP_RAFT,
  name: 'crashing-raft',
  edits: [{ file: 'kv.go', within: 'Snapshot', find: 's.Lock()', replace: 'panic("corrupt snapshot")' }],
};

/** The server of `momus init server`. */
export const EXAMPLE: Subject = { name: 'example', sources: ['../../examples/server'], module: 'kv.mjs' };

export const SHARDED: Subject = { name: 'sharded', sources: ['../../examples/roles'], module: 'sharded.mjs' };

export const VERSIONED: Subject = {
  name: 'versioned',
  sources: ['operations/server', 'operations/release-2'],
  previous: ['operations/server', 'operations/release-1'],
  module: 'kv.mjs',
};

export const PYSYNCOBJ: Subject = {
  name: 'pysyncobj',
  sources: ['servers/pysyncobj'],
  module: 'kv.mjs',
  library: {
    from: '/usr/lib/python3/dist-packages/pysyncobj',
    to: 'pysyncobj',
    packages: 'python3-pysyncobj',
  },
};

export const LIBRAFT: Subject = { name: 'libraft', sources: ['servers/libraft'], module: 'lr.mjs' };
export const OPEN_VSWITCH: Subject = {
  name: 'openvswitch',
  sources: ['servers/openvswitch'],
  module: 'ovs.mjs',
};
export const SEAWEEDFS: Subject = {
  name: 'seaweedfs',
  sources: ['servers/seaweedfs'],
  module: 'seaweed.mjs',
};

/** Built-in servers, which the sets `coverage` and `cost` use. */
export const ETCD: Subject = { name: 'etcd', sources: [], module: 'etcd' };
export const NATS: Subject = { name: 'nats', sources: [], module: 'nats' };
export const REDIS: Subject = { name: 'redis', sources: [], module: 'redis-sentinel' };
export const PATRONI: Subject = { name: 'patroni', sources: [], module: 'postgres' };

export const GOSSIP: Subject = { name: 'gossip', sources: ['servers/gossip'], module: 'gossip.mjs' };
export const CAUSAL_GOSSIP: Subject = { ...GOSSIP, name: 'causal-gossip', module: 'causal.mjs' };

/** Excludes crashes and liveness violations, which the unmutated libraries have too. */
export const NONLINEARIZABLE =
  /^(nonlinearizable|(stale|future|thin-air|failed-write)-read|cas-cycle|false-mismatch|lost|missing|invisible-write|stale|unexpected|duplicated|divergence):/;
export const STALE_READ = /^(nonlinearizable|stale-read|stale|lost|missing|invisible-write):/;
export const NOT_CONVERGENT =
  /^(divergence|unconverged|lost|lost-update|missing|invisible-write|resurrected|arbitration):/;
export const NOT_CAUSAL =
  /^(Cyclic\w+|Write\w+Read|NoView|read-your-writes|monotonic-(reads|writes)|writes-follow-reads):/;

/** The arguments of a short directed run, with a scenario from a file in bench/clusters. `flags` override the defaults. */
export function scenario(file: string, name: string, flags: string): string[] {
  const defaults = '--concurrency 12 --rate 40 --time-limit 6s --timeout 1s --settle 2s --few-successes';
  return [
    '--nemesis',
    `${join(ROOT, 'bench/clusters', file)}:name=${name},interval=500ms`,
    ...`${defaults} ${flags}`.trim().split(' '),
  ];
}
