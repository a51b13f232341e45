import { describe, expect, test } from 'vitest';
import { describeDifference } from '../../../checkers/comparison/describe-difference.ts';
import { differencesBetween, fieldsOf, isWithin } from '../../../checkers/comparison/differences.ts';
import { looksGenerated } from '../../../checkers/comparison/generated-values.ts';

describe('exact comparison', () => {
  test('names each differing field', () => {
    const differences = differencesBetween(
      { a: [{ n: 1 }, { n: 2 }], b: 1 },
      { a: [{ n: 1 }, { n: 3 }], c: 1 },
    );
    expect(differences.map((one) => `${one.path} ${describeDifference(one)}`)).toEqual([
      'a[].n is 2 instead of 3',
      'b also has 1',
      'c lacks 1',
    ]);
  });

  test('reports a reordered list and a duplicate element', () => {
    expect(differencesBetween([1, 2], [2, 1])).toMatchObject([{ kind: 'order' }]);
    expect(differencesBetween([1, 1], [1])).toMatchObject([{ kind: 'presence', actual: 1 }]);
  });

  test('finds one missing element in a long reordered list', () => {
    const rows = Array.from({ length: 5_000 }, (_, n) => ({ n }));
    const differences = differencesBetween(rows.slice(1).reverse(), rows);
    expect(differences).toMatchObject([{ kind: 'presence', expected: { n: 0 } }]);
  });

  test('lists fields and matches their prefixes', () => {
    expect([...fieldsOf({ a: [{ b: 1 }, { b: 2 }], c: null })]).toEqual(['a[].b', 'c']);
    expect(['a', 'a[].b', 'ab'].map((path) => isWithin(path, 'a'))).toEqual([true, true, false]);
  });
});

test('names do not look generated', () => {
  expect(['organizationIdList', 'sha256', 'USER_NOT_FOUND', 'order10'].filter(looksGenerated)).toEqual([]);
});
