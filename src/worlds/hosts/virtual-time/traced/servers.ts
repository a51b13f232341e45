import { writeFileSync } from 'node:fs';
import type { ServerBinary } from '../../../../core/world/process-deployment.ts';
import { POSTGRES } from '../../../servers/postgres.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import { MQTT, READY, REDIS } from '../../installed-programs/servers.ts';
import { placeDatabase } from './postgres-files.ts';

/** A server that a test starts by its name, as it is installed on this machine. */
export interface Server {
  readonly program: ServerBinary;
  /** Text that it prints once it takes requests. */
  readonly ready: string;
  /** Arguments that let it start with fewer system calls, and change nothing that clients can see. They are left out under `Semantics.separateKernels`. */
  readonly settings?: readonly string[];
  /** Puts its files on a machine that hasn't them yet, and gives all its arguments, those of the test included. */
  prepare(
    binary: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    files: MachineFiles,
  ): readonly string[];
}

export const SERVERS: Readonly<Record<string, Server>> = {
  postgres: {
    program: POSTGRES,
    ready: READY.postgres,
    settings: [
      // It tries how many files it may have open, one by one.
      ...['-c', 'max_files_per_process=100'],
      // Its default. In files of its own folder it writes each page of shared memory at first.
      ...['-c', 'dynamic_shared_memory_type=posix'],
    ],
    prepare: (binary, args, env, files) => [...placeDatabase(binary, env, files), ...args],
  },
  redis: {
    program: REDIS,
    ready: READY.redis,
    prepare: (_, args) => ['--protected-mode', 'no', ...args],
  },
  mqtt: {
    program: MQTT,
    ready: READY.mqtt,
    prepare(_, args, __, files) {
      const settings = '/node/home/mosquitto.conf';
      writeFileSync(files.real(settings), 'listener 1883\nallow_anonymous true\n');
      return ['-c', settings, ...args];
    },
  },
};
