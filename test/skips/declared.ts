import {
  ARM64,
  CHROMIUM,
  CORPUS,
  EMULATED_MACHINES,
  ETCD,
  FUSE,
  GCC,
  LINUX,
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
  { path: 'test/campaign/', needs: [REDIS] },
  { path: 'test/checkers/', needs: [CORPUS] },
  { path: 'test/cli/', needs: [TRACING] },
  { path: 'test/cli/doctor.test.ts', needs: [SUPERUSER] },
  { path: 'test/cli/programs-on-path.test.ts', name: /linux/, needs: LINUX_WORLD },
  { path: 'test/compose/', needs: [TRACING] },
  { path: 'test/compose/images/docker-registry.test.ts', needs: [program('docker-registry')] },
  { path: 'test/compose/images/registry.test.ts', needs: [program('zstd')] },
  { path: 'test/conformance/', needs: [...LINUX_WORLD, FUSE] },
  { path: 'test/function-test/', needs: [TRACING, PYTHON, POSTGRES] },
  { path: 'test/function-test/real-time/', needs: LINUX_WORLD },
  { path: 'test/function-test/real-time/any-language.test.ts', name: /\.sh/, needs: [program('curl')] },
  {
    path: 'test/function-test/real-time/any-language.test.ts',
    name: /\.go/,
    needs: [program('go', 'golang-go')],
  },
  {
    path: 'test/function-test/real-time/any-language.test.ts',
    name: /\.java/,
    needs: [program('javac', 'default-jdk-headless')],
  },
  { path: 'test/histories/corpus.test.ts', needs: [CORPUS] },
  { path: 'test/histories/jsonl.test.ts', needs: [LINUX] },
  { path: 'test/linux/', needs: LINUX_WORLD },
  {
    path: 'test/linux/clock/arm64.test.ts',
    needs: [program('aarch64-linux-gnu-as', 'binutils-aarch64-linux-gnu')],
  },
  { path: 'test/linux/clock/clock.test.ts', needs: [program('/usr/bin/python3', 'python3'), REDIS, ETCD] },
  { path: 'test/linux/clock/x86-64.test.ts', needs: [X86_64, program('objdump', 'binutils')] },
  { path: 'test/linux/disk/', needs: [FUSE, program('/usr/bin/python3', 'python3'), ETCD, POSTGRES] },
  { path: 'test/linux/postgres-standby.test.ts', needs: [POSTGRES] },
  { path: 'test/linux/report.test.ts', needs: [CHROMIUM] },
  { path: 'test/linux/supervisor.test.ts', needs: [FUSE] },
  { path: 'test/linux/undo.test.ts', needs: [FUSE] },
  { path: 'test/linux/world.test.ts', needs: [ETCD] },
  { path: 'test/page/browser/', needs: [CHROMIUM] },
  { path: 'test/programs/', needs: [TRACING] },
  { path: 'test/releases/', needs: [TRACING, GCC] },
  { path: 'test/remote/', needs: [SUPERUSER] },
  { path: 'test/remote/virtual-machines.test.ts', needs: [EMULATED_MACHINES] },
  { path: 'test/stdio/', needs: [TRACING, PYTHON] },
  { path: 'test/store/file-lock.test.ts', needs: [PID_NAMESPACES] },
  { path: 'test/systems/linux/', needs: [...LINUX_WORLD, TRACING, ETCD, REDIS] },
  {
    path: 'test/systems/linux/',
    name: /zookeeper/,
    needs: [program('/usr/share/zookeeper/bin/zkServer.sh', 'zookeeper')],
  },
  { path: 'test/systems/linux/determinism.test.ts', name: /postgres|patroni/, needs: [POSTGRES] },
  { path: 'test/systems/linux/determinism.test.ts', name: /nats/, needs: [program('nats-server')] },
  {
    path: 'test/systems/linux/determinism.test.ts',
    name: /zookeeper|rabbitmq|patroni|galera/,
    needs: [SLOW_SERVERS],
  },
  { path: 'test/verdicts/', needs: [TRACING, PYTHON, GCC] },
  { path: 'test/virtual/', needs: [TRACING, GCC] },
  { path: 'test/virtual/code/atomics.test.ts', needs: [ARM64] },
  { path: 'test/virtual/copies.test.ts', name: /may not be read/, needs: [NOT_ROOT] },
  { path: 'test/virtual/users/users.test.ts', needs: [SUPERUSER] },
];
