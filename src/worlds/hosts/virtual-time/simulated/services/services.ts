import { createRequire } from 'node:module';
import { join } from 'node:path';
import { own } from '../../../../../core/world/own.ts';
import { isOlder, versionFrom } from '../../../../local/npm-packages.ts';
import type { Host } from '../../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../../node/process/program.ts';
import { SERVER_PROGRAMS } from '../../../installed-programs/servers.ts';
import { installPostgres } from './install-postgres.ts';
import { placeProgram, programOf } from './place-program.ts';

/** An emulated server that a test starts by name. */
export interface Service {
  readonly name: string;
  /** Its display name, with its most important limitation. */
  readonly about: string;
  /** The npm packages that it needs, each with its oldest supported version. They are resolved from the user's test. */
  readonly packages: Readonly<Record<string, string>>;
  /** Installs it on a machine if needed, and returns the program to start. `folder` is the test's directory. */
  install(host: Host, folder: string): ProgramToRun;
  /** Whether it accepts command-line arguments. */
  readonly takesArguments?: boolean;
}

const SERVICES: Readonly<Record<string, Service>> = {
  postgres: {
    name: 'postgres',
    about: "PGlite, one session: isolation isn't tested",
    packages: { '@electric-sql/pglite': '0.4.0', '@electric-sql/pglite-socket': '0.2.0' },
    install: installPostgres,
  },
  redis: {
    name: 'redis',
    about: 'js-redis-server, which stands for Redis',
    packages: { 'js-redis-server': '0.3.0' },
    install: (host, folder) => installProgram(host, 'redis', folder),
    takesArguments: true,
  },
  mqtt: {
    name: 'mqtt',
    about: 'Aedes',
    packages: { aedes: '1.0.0' },
    install: (host, folder) => installProgram(host, 'mqtt', folder),
  },
};

function installProgram(host: Host, service: 'redis' | 'mqtt', cwd: string): ProgramToRun {
  placeProgram(host, service);
  return { file: programOf(service), args: [], env: {}, cwd };
}

export function serviceByName(name: string): Service | undefined {
  return own(SERVICES, name);
}

/** Returns a message about the packages that the user must install for a service, or null if none are missing. */
export function missingFor({ name, packages }: Service, folder: string): string | null {
  const file = join(folder, 'test');
  const { resolve } = createRequire(file);
  const missing = Object.keys(packages).filter((packageName) => {
    try {
      resolve(packageName);
      return false;
    } catch {
      return true;
    }
  });
  if (missing.length > 0)
    return `the simulator's ${name} is not installed: npm install --save-dev ${missing.join(' ')}; on Linux the real one runs if it is there (on Debian apt-get install ${SERVER_PROGRAMS[name]!.package})`;
  for (const [packageName, oldest] of Object.entries(packages)) {
    const version = versionFrom(file, packageName);
    if (version !== null && isOlder(version, oldest))
      return `${name} needs ${packageName} ${oldest} or newer, and ${version} is installed: npm install --save-dev ${packageName}@latest`;
  }
  return null;
}
