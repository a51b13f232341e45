import { NEEDS } from '../docs/needs.ts';
import {
  ARM64,
  CHECKOUT,
  CHROMIUM,
  CORPUS,
  EMULATED_MACHINES,
  ETCD,
  FUSE,
  GCC,
  LINUX,
  MICROMAMBA,
  NOT_ROOT,
  PID_NAMESPACES,
  POSTGRES,
  PYTHON,
  program,
  REDIS,
  type Requirement,
  SLOW_SERVERS,
  SUPERUSER,
  TRACING,
  TUN,
  X86_64,
} from './requirements.ts';

/** Requirements of the tests whose path begins with `path` and, if `name` is given, whose name matches it. */
export interface Declaration {
  readonly path: string;
  readonly name?: RegExp;
  readonly needs: readonly Requirement[];
}

const LINUX_WORLD = [SUPERUSER, TUN];

/** Why tests may skip. All matching rows apply; a skip that no unmet requirement explains fails CI. */
export const DECLARED: readonly Declaration[] = [
  { path: 'test/smoke.test.ts', name: /virtual/, needs: [TRACING] },
  { path: 'test/smoke.test.ts', name: /linux/, needs: LINUX_WORLD },
  { path: 'test/smoke.test.ts', name: /stdio/, needs: [program('sh', 'dash')] },
  { path: 'test/e2e/arm64.test.ts', needs: [SUPERUSER] },
  { path: 'test/e2e/install.test.ts', needs: [CHECKOUT] },
  { path: 'test/e2e/nightly/', needs: LINUX_WORLD },
  { path: 'test/e2e/node-versions.test.ts', needs: [MICROMAMBA] },
  { path: 'test/e2e/real-time/', needs: LINUX_WORLD },
  { path: 'test/e2e/virtual-time.test.ts', needs: [TRACING, ETCD, REDIS] },
  { path: 'test/run/campaign/', needs: [REDIS] },
  { path: 'test/checkers/', needs: [CORPUS] },
  { path: 'test/cli/', needs: [TRACING] },
  { path: 'test/cli/doctor.test.ts', needs: [SUPERUSER] },
  { path: 'test/cli/programs-on-path.test.ts', name: /linux/, needs: LINUX_WORLD },
  { path: 'test/worlds/compose/', needs: [TRACING] },
  { path: 'test/worlds/compose/images/docker-registry.test.ts', needs: [program('docker-registry')] },
  { path: 'test/worlds/compose/images/registry.test.ts', needs: [program('zstd')] },
  { path: 'test/worlds/conformance/', needs: [...LINUX_WORLD, FUSE] },
  { path: 'test/worlds/hosts/', needs: [TRACING, PYTHON, POSTGRES] },
  { path: 'test/worlds/hosts/real-time/', needs: LINUX_WORLD },
  { path: 'test/worlds/hosts/real-time/any-language.test.ts', name: /\.sh/, needs: [program('curl')] },
  {
    path: 'test/worlds/hosts/real-time/any-language.test.ts',
    name: /\.go/,
    needs: [program('go', 'golang-go')],
  },
  {
    path: 'test/worlds/hosts/real-time/any-language.test.ts',
    name: /\.java/,
    needs: [program('javac', 'default-jdk-headless')],
  },
  ...Object.entries(NEEDS).map(([need, needs]) => ({
    path: 'test/docs/',
    name: new RegExp(`\\(needs .*\\b${need}\\b`),
    needs,
  })),
  { path: 'test/histories/corpus.test.ts', needs: [CORPUS] },
  { path: 'test/histories/jsonl.test.ts', needs: [LINUX] },
  { path: 'test/worlds/local/', needs: LINUX_WORLD },
  {
    path: 'test/worlds/local/clock/arm64.test.ts',
    needs: [program('aarch64-linux-gnu-as', 'binutils-aarch64-linux-gnu')],
  },
  {
    path: 'test/worlds/local/clock/clock.test.ts',
    needs: [program('/usr/bin/python3', 'python3'), REDIS, ETCD],
  },
  { path: 'test/worlds/local/clock/x86-64.test.ts', needs: [X86_64, program('as', 'binutils')] },
  { path: 'test/worlds/local/disk/', needs: [FUSE, program('/usr/bin/python3', 'python3'), ETCD, POSTGRES] },
  { path: 'test/worlds/local/postgres-standby.test.ts', needs: [POSTGRES] },
  { path: 'test/worlds/local/report.test.ts', needs: [CHROMIUM] },
  { path: 'test/worlds/local/supervisor.test.ts', needs: [FUSE] },
  { path: 'test/worlds/local/undo.test.ts', needs: [FUSE] },
  { path: 'test/worlds/local/world.test.ts', needs: [ETCD] },
  { path: 'test/report/browser/chromium/', needs: [CHROMIUM] },
  { path: 'test/worlds/node/', needs: [TRACING] },
  { path: 'test/releases/', needs: [TRACING, GCC] },
  { path: 'test/worlds/remote/', needs: [SUPERUSER] },
  { path: 'test/worlds/remote/virtual-machines.test.ts', needs: [EMULATED_MACHINES] },
  { path: 'test/worlds/stdio/', needs: [TRACING, PYTHON] },
  { path: 'test/store/file-lock.test.ts', needs: [PID_NAMESPACES] },
  { path: 'test/systems/servers/', needs: [...LINUX_WORLD, TRACING, ETCD, REDIS] },
  {
    path: 'test/systems/servers/',
    name: /zookeeper/,
    needs: [program('/usr/share/zookeeper/bin/zkServer.sh', 'zookeeper')],
  },
  { path: 'test/systems/servers/determinism.test.ts', name: /postgres|patroni/, needs: [POSTGRES] },
  { path: 'test/systems/servers/determinism.test.ts', name: /nats/, needs: [program('nats-server')] },
  {
    path: 'test/systems/servers/determinism.test.ts',
    name: /zookeeper|rabbitmq|patroni|galera/,
    needs: [SLOW_SERVERS],
  },
  { path: 'test/core/verdicts/', needs: [TRACING, PYTHON, GCC] },
  { path: 'test/worlds/traced/', needs: [TRACING, GCC] },
  { path: 'test/worlds/traced/code/atomics.test.ts', needs: [ARM64] },
  { path: 'test/worlds/traced/copies.test.ts', name: /may not be read/, needs: [NOT_ROOT] },
  { path: 'test/worlds/traced/users/users.test.ts', needs: [SUPERUSER] },
];
