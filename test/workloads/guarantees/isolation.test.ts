import { expect, test } from 'vitest';
import { runStore, type Store } from './run-store.ts';

const MVCC: Store = {
  workload: 'append',
  functions: ['txn'],
  level: 'snapshot-isolation',
  safety: ['linearizable', 'snapshot-isolation'],
};

test.each(['append', 'rw-register', 'long-fork', 'sql', 'bank'])(
  'with linearizable keys and snapshot isolation, %s checks snapshot isolation',
  async (workload) => {
    const store = { ...MVCC, workload, functions: workload === 'bank' ? ['transfer', 'read'] : ['txn'] };
    const { problems, evidence } = await runStore(store, 1);
    expect(problems).toEqual([]);
    expect(evidence.guarantees).toEqual({ linearizable: false, 'snapshot-isolation': true });
    expect(Object.values(evidence.names ?? {})).not.toContain('unchecked-guarantee:linearizable');
    expect((await runStore({ ...store, level: 'read-committed' }, 1)).valid).toBe(false);
  },
);

test('single objects must still be linearizable', async () => {
  const { verdicts } = await runStore({ ...MVCC, workload: 'register', functions: ['read', 'write'] }, 1);
  expect(verdicts[0]).toMatchObject({ checker: 'linearizable', valid: false });
});

test.each([
  [['linearizable'], false],
  [['linearizable', 'strict-serializable', 'snapshot-isolation'], false],
  [['linearizable', 'serializable'], false],
  [['sequential', 'snapshot-isolation'], true],
] as const)('%j allows write skew: %s', async (safety, isAllowed) => {
  expect((await runStore({ ...MVCC, safety }, 1)).kinds.includes('G2-item')).toBe(!isAllowed);
});
