// What tests and CI may need from a machine. Nothing of Momus is imported: the vitest configuration loads this file before the build.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { TAGS } from './tags.ts';

const ROOT = join(import.meta.dirname, '../..');

/** Something without which a test skips. */
export interface Requirement {
  /** Completes "This machine lacks: ...". */
  readonly needs: string;
  isMet(): boolean;
  /** Set where `.ci/run` cannot provide it, even as root with apt and micromamba: the tag of the tests that may then skip. */
  readonly excuses?: keyof typeof TAGS;
}

/** A requirement that `.ci/run` provides. `probe` is called at most once. */
function provided(needs: string, probe: () => boolean): Requirement {
  let isMet: boolean | undefined;
  return { needs, isMet: () => (isMet ??= probe()) };
}

/** A feature of the machine that no package provides. */
function feature(excuses: keyof typeof TAGS, needs: string, probe: () => boolean): Requirement {
  return { ...provided(needs, probe), excuses };
}

function succeeds(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { cwd: ROOT, stdio: 'ignore' }).status === 0;
}

/** A program on the PATH, or at an absolute path, that the Debian package `debian` installs. */
export function program(name: string, debian = name): Requirement {
  return provided(`${name} (apt-get install ${debian})`, () =>
    succeeds('sh', '-c', 'for file in $0; do command -v "$file" && exit; done; exit 1', name),
  );
}

const isRoot = (): boolean => process.getuid?.() === 0;

export const LINUX = provided('Linux', () => process.platform === 'linux');
export const SUPERUSER = provided('root on Linux', () => LINUX.isMet() && isRoot());
export const TRACING = provided('ptrace, on Linux for x86-64 or arm64', () =>
  succeeds(
    ...[process.execPath, '--input-type=module', '--eval'],
    "import { whyNoVirtualTime } from './dist/src/worlds/traced/support.js'; process.exit((await whyNoVirtualTime()) === undefined ? 0 : 1)",
  ),
);
export const PID_NAMESPACES = provided('the right to create PID namespaces', () =>
  succeeds('unshare', '--pid', '--fork', '--mount-proc', 'true'),
);
export const SANDBOX = feature('needs-userns', 'user namespaces', () =>
  succeeds('unshare', '--user', '--map-user=65534', '--net', '--pid', '--fork', '--mount-proc', 'true'),
);
export const GCC = program('gcc');
export const GXX = program('g++');
export const DWZ = program('dwz');
export const GDB = program('gdb');
export const PYTHON = program('python3');
export const GO = program('go', 'golang-go');
export const RUST = program('rustc');
export const PYTHON_TESTS = provided("CPython's tests (apt-get install libpython3.11-testsuite)", () =>
  succeeds('/usr/bin/python3', '-c', 'import test.test_epoll'),
);
export const PYTHON_REDIS = provided('redis-py (apt-get install python3-redis)', () =>
  succeeds('/usr/bin/python3', '-c', 'import redis'),
);
export const SQLITE = program('sqlite3');
export const ETCD = program('etcd', 'etcd-server');
export const NEWEST_ETCD = provided(
  'MOMUS_NEWEST_ETCD, the directory of etcd 3.7 (scripts/build-etcd.sh)',
  () => existsSync(process.env.MOMUS_NEWEST_ETCD ?? ''),
);
export const REDIS = program('redis-server');
export const POSTGRES = program('/usr/lib/postgresql/*/bin/postgres', 'postgresql');
export const MONGOD = provided('mongod (micromamba install -c conda-forge mongodb)', () =>
  succeeds('mongod', '--version'),
);
export const KAFKA = provided('Kafka (momus doctor --install kafka)', () =>
  [process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), '/var/cache'].some((cache) =>
    existsSync(join(cache, 'momus/maven/kafka_2.13')),
  ),
);
export const VALKEY = provided('valkey-server (micromamba install -c conda-forge valkey-server)', () =>
  succeeds('valkey-server', '--version'),
);
// MariaDB also installs a `mysqld`.
export const MYSQL = provided('MySQL (micromamba install -c conda-forge mysql-server)', () =>
  succeeds('sh', '-c', 'mysqld --version | grep -v MariaDB'),
);
export const MARIADB = program('/usr/sbin/mariadbd', 'mariadb-server');
export const PYTHON_DRIVERS = provided('SQL drivers (apt-get install python3-psycopg python3-pymysql)', () =>
  succeeds('/usr/bin/python3', '-c', 'import psycopg, pymysql'),
);
export const PYMONGO = provided('PyMongo (apt-get install python3-pymongo)', () =>
  succeeds('/usr/bin/python3', '-c', 'import pymongo'),
);
export const PHP_SQLITE = provided('PHP with SQLite (apt-get install php-cli php-sqlite3)', () =>
  succeeds('php', '-r', "new PDO('sqlite::memory:');"),
);
export const MICROMAMBA = provided('micromamba', () => succeeds('micromamba', '--version'));
export const COMPOSE_ORACLE = provided(
  'MOMUS_COMPOSE_ORACLE, the path of docker-compose (see CONTRIBUTING.md)',
  () => existsSync(process.env.MOMUS_COMPOSE_ORACLE ?? ''),
);

/** A group of Debian packages in `scripts/test-packages.sh`. */
function packages(group: string): Requirement {
  return provided(`packages for ${group} (scripts/test-packages.sh install ${group})`, () =>
    succeeds('scripts/test-packages.sh', 'check', group),
  );
}

export const SSH_HOSTS = packages('ssh');
export const CONTAINERS = packages('containers');
export const EMULATORS = packages('emulators');

export const CHECKOUT = feature('needs-git', 'a Git checkout', () => existsSync(join(ROOT, '.git')));
export const TUN = feature('needs-tun', '/dev/net/tun', () => existsSync('/dev/net/tun'));

/** What the tests need in all. A run with skipped tests lists the requirements that are not met. */
export const REQUIREMENTS: readonly Requirement[] = [
  ...[
    LINUX,
    SUPERUSER,
    TRACING,
    PID_NAMESPACES,
    GCC,
    GXX,
    DWZ,
    GDB,
    PYTHON,
    SQLITE,
    ETCD,
    NEWEST_ETCD,
    REDIS,
    PYTHON_REDIS,
    POSTGRES,
    MONGOD,
    KAFKA,
    VALKEY,
    MYSQL,
    MARIADB,
    PYTHON_DRIVERS,
    PYMONGO,
    MICROMAMBA,
    COMPOSE_ORACLE,
    SSH_HOSTS,
    CONTAINERS,
    EMULATORS,
  ],
  ...[program('/usr/share/zookeeper/bin/zkServer.sh', 'zookeeper'), program('/usr/bin/chromium', 'chromium')],
  ...['nats-server', 'docker-registry', 'zstd', 'curl'].map((name) => program(name)),
  ...[GO, RUST, PYTHON_TESTS, program('javac', 'default-jdk-headless')],
  program('aarch64-linux-gnu-as', 'binutils-aarch64-linux-gnu'),
  ...[CHECKOUT, TUN, SANDBOX, feature('needs-fuse', '/dev/fuse', () => existsSync('/dev/fuse'))],
  feature('needs-x64', 'an x86-64 CPU', () => process.arch === 'x64'),
];

/** Explains why tests skipped. Where CI `canInstall`, a skip is a failure unless the test has the tag of a feature that the machine lacks. */
export function judgeSkips<Test extends { readonly tags: readonly string[] }>(
  skipped: readonly Test[],
  requirements: readonly Requirement[],
  canInstall: boolean,
): { readonly lacking: readonly string[]; readonly failed: readonly Test[] } {
  const unmet = requirements.filter((requirement) => !requirement.isMet());
  const isExcused = ({ tags }: Test) =>
    unmet.some(({ excuses }) => excuses !== undefined && tags.includes(excuses));
  return {
    lacking: unmet.map(({ needs }) => needs),
    failed: canInstall ? skipped.filter((test) => !isExcused(test)) : [],
  };
}
