import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { POSTGRES } from '../../servers/postgres.ts';

/** Programs behind the servers that a test starts by their names, besides PostgreSQL. */
export const REDIS: ServerBinary = { binary: 'redis-server', package: 'redis-server' };
export const MQTT: ServerBinary = { binary: 'mosquitto', package: 'mosquitto' };

/** The program behind each server that a test starts by its name. */
export const SERVER_PROGRAMS: Readonly<Record<string, ServerBinary>> = {
  postgres: POSTGRES,
  redis: REDIS,
  mqtt: MQTT,
};

/** Text that each server prints once it takes requests, by the name under which a test starts it. */
export const READY = {
  postgres: 'ready to accept connections',
  redis: 'eady to accept connections',
  mqtt: ' running',
} as const;
