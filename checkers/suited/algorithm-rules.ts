import { atomicCommit } from '../atomic-commit/atomic-commit.ts';
import { bank } from '../bank.ts';
import { broadcast } from '../broadcast/broadcast.ts';
import type { Checker } from '../checker.ts';
import { clock } from '../clock/clock.ts';
import { clockCondition } from '../clock-condition/clock-condition.ts';
import { byzantineAgreement } from '../generals/byzantine-agreement.ts';
import { coordinatedAttack } from '../generals/coordinated-attack.ts';
import { replicatedCounter } from '../replicated/counter.ts';
import { replicatedRegister } from '../replicated/register.ts';
import { replicatedMap, replicatedSet } from '../replicated/set.ts';
import { strongEventual } from '../replicated/strong-eventual.ts';
import { replicatedText } from '../replicated/text.ts';
import { type Rule, suited } from './rule.ts';
import { hasFields, only, type Vocabulary } from './vocabulary.ts';

/**
 * Creates the rule for a replicated data type. It matches a history that has the operation `updates[0]`, and whose
 * results list the updates that a replica has delivered.
 */
function replicated(
  description: string,
  updates: readonly [string, ...string[]],
  create: () => Checker,
): Rule {
  const showsUpdates = ({ answers }: Vocabulary) =>
    hasFields(answers.get('read'), 'updates', 'state') ||
    updates.some((f) => hasFields(answers.get(f), 'update', 'saw'));
  return {
    when: (vocabulary) =>
      only('read', ...updates)(vocabulary) &&
      vocabulary.functions.has(updates[0]) &&
      showsUpdates(vocabulary),
    judges: suited(description, strongEventual, create),
  };
}

/** Matches histories that contain the operations `log` and `f`, and no further operations except `optional`. */
const logged =
  (f: string, ...optional: string[]) =>
  (vocabulary: Vocabulary): boolean =>
    only('log', f, ...optional)(vocabulary) && vocabulary.functions.has('log') && vocabulary.functions.has(f);

/**
 * Rules for the algorithm workloads, whose results expose the nodes' internal state. If a history does not
 * show which level the system guarantees, the weakest is checked.
 */
export const ALGORITHM_RULES: readonly Rule[] = [
  replicated('a replicated counter', ['increment', 'decrement'], replicatedCounter),
  replicated('a replicated set', ['add', 'remove'], replicatedSet),
  replicated('replicated registers', ['write'], replicatedRegister),
  replicated(
    'a replicated text; --checker strong-list asks for one order of all elements',
    ['insert', 'delete'],
    () => replicatedText({ level: 'weak' }),
  ),
  replicated('a replicated map', ['put', 'delete'], replicatedMap),
  {
    when: logged('broadcast'),
    judges: suited(
      'best-effort broadcast; --checker asks for a stronger level, such as causal-broadcast',
      () => broadcast({ level: 'best-effort' }),
    ),
  },
  { when: logged('command'), judges: suited('orders of generals', byzantineAgreement) },
  { when: logged('plan'), judges: suited('battles of two generals', coordinatedAttack) },
  {
    when: logged('send', 'local'),
    judges: suited(
      'logical clocks; --checker strong-clock-condition asks for the converse too',
      clockCondition,
    ),
  },
  { when: logged('transfer'), judges: suited('transactions that commit or abort', atomicCommit) },
  {
    when: logged('transfer', 'read'),
    judges: suited('transfers between accounts that commit or abort', atomicCommit, bank),
  },
  {
    when: (vocabulary) =>
      only('read', 'elapsed')(vocabulary) &&
      hasFields(vocabulary.answers.get('read'), 'time', 'error', 'steps'),
    judges: suited('physical clocks', clock),
  },
];
