import { expect, test } from 'vitest';
import { checkedDeploy } from '../../../src/run/user-files/checked-deploy.ts';

const deployed = (procedures: unknown) =>
  checkedDeploy(
    () => ({
      requires: [],
      nodes: { default: 1, min: 1, max: 1 },
      startsWithin: 1e9,
      processes() {},
      ready() {},
      newClient() {},
      procedures,
    }),
    'kv.mjs',
  );

test("a module's own field named procedures is no declaration", () => {
  expect(deployed(['CREATE PROCEDURE transfer'])).toHaveProperty('procedures', undefined);
  expect(() => deployed({ rebuild: { about: 'rebuilds' } })).toThrow(
    'procedures.rebuild needs a function "run"',
  );
});
