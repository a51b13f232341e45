import { expect, test } from 'vitest';
import type { ClusterOptions } from '../../../src/systems/servers/postgres/options.ts';
import { postgres } from '../../../src/systems/servers/postgres/postgres.ts';
import { schemaFor, tablesUsedBy } from '../../../src/systems/servers/postgres/server.ts';

test.each(Object.keys(postgres.serves))(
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
