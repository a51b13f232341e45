import { dirname, join } from 'node:path';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import type { ProgramToStart } from '../../../../core/function-test/run/hosts.ts';
import type { NodeSite, ServerBinary } from '../../../../core/world/process-deployment.ts';
import type { HostProgram } from '../../../local/hosts/program.ts';
import { howToGet } from '../../../local/programs/missing.ts';
import { placeOf } from '../../../local/programs/required.ts';
import { refuseOutOfReach } from '../../../local/programs/within-reach.ts';
import { POSTGRES, postgresFlags } from '../../../servers/postgres.ts';
import { makeDatabase } from '../../installed-programs/new-database.ts';
import { MQTT, READY, REDIS } from '../../installed-programs/servers.ts';

/** Servers that a test starts by their names, as they are installed on this machine. */
export const SERVERS: Readonly<Record<string, (asked: ProgramToStart) => HostProgram>> = {
  postgres,
  redis: ({ args }) => {
    const binary = placed(REDIS);
    return {
      name: 'redis',
      command: ({ data }) => [binary, '--protected-mode', 'no', '--dir', data, '--save', '', ...args],
      ready: READY.redis,
    };
  },
  mqtt: ({ args }) => {
    const binary = placed(MQTT);
    return {
      name: 'mqtt',
      // Without a file of settings it listens to this machine alone.
      command: ({ home }) => ['sh', '-c', START_MQTT, binary, join(home, 'mosquitto.conf'), ...args],
      ready: READY.mqtt,
    };
  },
};

const START_MQTT = `printf 'listener 1883\\nallow_anonymous true\\n' > "$1"; exec "$0" -c "$@"`;

/** PostgreSQL refuses to run as root. */
const POSTGRES_OWNER = 'nobody';

/** Starts PostgreSQL as its container images do: `env` may name the user and the database that are created. */
function postgres({ args, env }: ProgramToStart): HostProgram {
  const binary = placed(POSTGRES);
  refuseOutOfReach([POSTGRES], POSTGRES_OWNER);
  const folderOf = ({ data }: NodeSite) => join(data, 'postgres');
  return {
    name: 'postgres',
    user: POSTGRES_OWNER,
    command: (site) => [binary, ...postgresFlags(folderOf(site), site.home), ...args],
    ready: READY.postgres,
    async prepare(site, run) {
      await run(makeDatabase(dirname(binary), folderOf(site), env));
    },
  };
}

function placed(program: ServerBinary): string {
  const path = placeOf(program);
  if (path === null) throw new UsageError(howToGet([program]));
  return path;
}
