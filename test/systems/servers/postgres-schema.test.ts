// @module-tag slow
import { expect, test } from 'vitest';
import { postgresDeployment } from '../../../src/systems/servers/postgres/deployment.ts';
import type { ClusterOptions } from '../../../src/systems/servers/postgres/options.ts';
import { postgres } from '../../../src/systems/servers/postgres/postgres.ts';
import { schemaFor, tablesUsedBy } from '../../../src/systems/servers/postgres/server.ts';

// The workload `compare` creates its tables itself.
test.each(Object.keys(postgres.serves).filter((workload) => workload !== 'compare'))(
  'the tables that maintenance picks for %s are created with the storage parameters',
  (workload) => {
    const statements = schemaFor({
      workload,
      storage: { fillfactor: '10' },
    } as unknown as ClusterOptions).split('; ');
    const created = statements.flatMap(
      (one) => /^CREATE TABLE (\w+) .* WITH \(fillfactor = '10'\)$/.exec(one)?.[1] ?? [],
    );
    expect(tablesUsedBy(workload)).toHaveLength(workload === 'sql' ? 4 : 1);
    expect(created).toEqual(expect.arrayContaining([...tablesUsedBy(workload)]));
  },
);

test.each([
  ['', ['max_files_per_process=128']],
  ['max_files_per_process=500', ['max_files_per_process=500']],
])('with the settings "%s", the limit of open files is %j', (settings, flags) => {
  const node = { id: 'n1', number: 1, address: '127.0.0.1', data: '/node/data', home: '/node/home' };
  const deployment = postgresDeployment({
    workload: 'append',
    bugs: new Set(),
    parameters: { settings },
  });
  const [server] = deployment.processes(node, [node], { bootstrap: true });
  expect(server!.command.filter((flag) => flag.startsWith('max_files'))).toEqual(flags);
});
