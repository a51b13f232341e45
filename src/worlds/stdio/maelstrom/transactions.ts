import { isDeepStrictEqual } from 'node:util';
import type { Key } from '../../../../histories/op.ts';
import { BrokenRule, type Exchange, field, isList } from './exchange.ts';
import { keyOf, numberOf } from './keys.ts';

type MicroOperation = readonly [f: string, key: Key, value: unknown];

/** A transaction in one request. The response repeats its micro-operations, with the values read filled in. */
export const transaction: Exchange = {
  request: ({ value }) => ({
    type: 'txn',
    txn: (value as readonly MicroOperation[]).map(([f, key, argument]) => [f, numberOf(key), argument]),
  }),
  result(response, { value }) {
    const requested = value as readonly MicroOperation[];
    const parts = field(response, 'txn', isList, 'the transaction with the results of its reads');
    if (parts.length !== requested.length)
      throw new BrokenRule(
        `its "txn" has ${parts.length} operations, but the request had ${requested.length}`,
      );
    return parts.map((part, i) => validateMicroOperation(part, requested[i]!, i));
  },
};

function validateMicroOperation(
  part: unknown,
  [f, key, argument]: MicroOperation,
  i: number,
): MicroOperation {
  if (!isList(part) || part.length !== 3)
    throw new BrokenRule(`operation ${i + 1} of its "txn" must be [${JSON.stringify(f)}, key, value]`);
  const [returnedF, number, value] = part;
  if (returnedF !== f || keyOf(number) !== key)
    throw new BrokenRule(`operation ${i + 1} of its "txn" differs from the requested operation`);
  if (f !== 'r' && !isDeepStrictEqual(value, argument))
    throw new BrokenRule(`operation ${i + 1} of its "txn" must repeat the value that the request wrote`);
  // Written values start at 1, so a read of 0 means an unwritten register in languages without nullable numbers.
  return [f, key, f === 'r' && value === 0 ? null : value];
}
