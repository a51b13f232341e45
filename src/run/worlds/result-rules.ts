import { MISMATCH } from '../../../histories/rejections.ts';
import { ACROSS_NODES } from '../../../workloads/guarantees/checkers-for.ts';
import { CONTRACTS } from '../../../workloads/operations/contracts.ts';
import type { Operation } from '../../../workloads/operations/operation.ts';
import { own } from '../../core/world/own.ts';
import type { ResultRule, ResultRules } from '../../core/world/result-rules.ts';

/** Derives the rules for client programs from a workload's contract. A user's workload may have other results than the workload that it is `like`. */
export function resultRulesOf(
  {
    name,
    like = name,
  }: {
    readonly name: string;
    readonly like?: string | undefined;
  },
  guarantees: readonly string[] = [],
): ResultRules {
  const { operations = {}, computesWith } = own(CONTRACTS, like) ?? {};
  const resultOf = ({ takes, returns, isResultOptional, isTransaction }: Operation): ResultRule['result'] => {
    if (returns === undefined) return 'none';
    if (isResultOptional || like !== name) return 'optional';
    if (isTransaction) return 'steps';
    if (takes === undefined && /^number$|\[\]$/.test(returns)) return 'emptiable';
    return returns.endsWith('| null') ? 'nullable' : 'required';
  };
  const rules = Object.entries(operations).map(([f, operation]): [string, ResultRule] => [
    f,
    {
      result: resultOf(operation),
      takesText: operation.takes?.includes('string') ?? false,
      fails: operation.fails?.flatMap((error) => (error === 'mismatch' ? MISMATCH : error)),
    },
  ]);
  return {
    roundsIntegers: computesWith !== undefined,
    movesSessions: guarantees.includes(ACROSS_NODES),
    operations: Object.fromEntries(rules),
  };
}
