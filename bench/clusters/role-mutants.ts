// Mistakes in a sharded store. Each needs a fault between two roles, or in one group.
import { type Mutant, NONLINEARIZABLE, SHARDED, STALE_READ } from './subjects.ts';

function mutant(
  name: string,
  about: string,
  symptom: RegExp,
  ...changes: readonly (readonly [find: string | RegExp, replace: string])[]
): Mutant {
  const edits = changes.map(([find, replace]) => ({ file: 'sharded.py', find, replace }));
  return { name, about, subject: SHARDED, edits, symptom };
}

export const ROLE_MUTANTS: readonly Mutant[] = [
  mutant('router-retry', 'a router repeats a request whose response was lost', NONLINEARIZABLE, [
    "call(leader, 0.5, 'perform', f, key, value)",
    '$& or $&',
  ]),
  mutant(
    'ejected-shard',
    'a router that finds no leader for a shard sends its keys to the next shard',
    NONLINEARIZABLE,
    [
      'if leader is None:',
      `$&
            shard = (shard + 1) % len(shards)
            leader = self.leaders.get(shard)
        $&`,
    ],
  ),
  mutant(
    'sticky-route',
    'a router forgets a leader only if that node says that it no longer leads',
    /^never-recovered:/,
    ["in (None, 'mismatch')", "!= 'not-leader'"],
  ),
  mutant(
    'deposed-reader',
    'a leader serves reads from its memory, although the coordinator may have replaced it',
    STALE_READ,
    [
      "if f == 'cas' and",
      `if f == 'read':
            return result
        $&`,
    ],
  ),
  mutant(
    'reused-epoch',
    'the coordinator does not store its epoch, and replicas accept a repeated epoch as a retry',
    new RegExp(`${NONLINEARIZABLE.source}|leader of epoch`),
    [/save\(epoch=epoch\)(?=\s+return replicas)/, 'state.update(epoch=epoch)'],
    ["if epoch > state['epoch']", "if epoch >= state['epoch']"],
  ),
  mutant(
    'longest-history',
    "a shard's new leader adopts the state with the highest sequence number, whatever its epoch",
    NONLINEARIZABLE,
    ['response: response[0]', '$&[1]'],
  ),
];
