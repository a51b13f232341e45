import { expect, test } from 'vitest';
import { commit } from '../../../src/systems/servers/mariadb-galera/commit.ts';
import { ERRORS } from '../../../src/systems/servers/shared/mysql/errors.ts';
import { outcomeOf } from '../../../src/systems/servers/shared/outcomes.ts';

test.each([
  ['Primary', 3, 'fail'],
  ['Primary', 5, 'info'],
  ['non-Primary', 3, 'info'],
  [undefined, 3, 'info'],
])(
  'with the status %s in view %i, a deadlock in a commit of Galera in view 3 is %s',
  async (status, view, type) => {
    const views = [3, view];
    const error = await commit({}, async (sql) => {
      if (sql.startsWith('SHOW')) return [{ Value: views.shift() }];
      if (sql !== 'COMMIT' && status !== undefined) return [{ status }];
      throw Object.assign(new Error('Deadlock found'), { code: 'ER_LOCK_DEADLOCK' });
    }).catch((thrown: unknown) => thrown);
    expect(outcomeOf(error, ERRORS, { changes: true }).type).toBe(type);
  },
);
