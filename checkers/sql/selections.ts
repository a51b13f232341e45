import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { nameOp } from '../history/describe.ts';
import { phrase } from '../history/phrase.ts';
import { type Member, type Members, possibleVersions, type Selection } from './members.ts';
import { LATEST, type TransactionEvent } from './steps.ts';
import { PAST_TENSE } from './vocabulary.ts';

interface SelectionChecks {
  readonly history: History;
  readonly members: Members;
  readonly findings: Findings;
}

/** Checks each select of an acknowledged transaction for violations that are visible in its result alone. */
export function checkSelections(checks: SelectionChecks, { event, steps }: TransactionEvent): void {
  const { history, members, findings } = checks;
  for (const step of steps) {
    if (step[0] !== 'select') continue;
    const [, predicate, returned, method] = step;
    const candidates = members.candidatesOf(predicate);
    const possible = new Set(candidates.map(({ key }) => key));
    const keys = new Set<number>();
    for (const key of returned ?? []) {
      const explain = (suffix: string) => () =>
        phrase`${nameOp(history, event, 'transaction')} selected the rows with IDs ${predicate[0]} to
          ${predicate[1]} and group = ${predicate[2]}, and got row ${key}${suffix}.`;
      if (!possible.has(key))
        findings.add('unexpected', [event], explain(', which never matched that predicate'));
      else if (keys.has(key)) findings.add('duplicated', [event], explain(' twice'));
      keys.add(key);
    }
    if (method === LATEST)
      for (const member of candidates) checkDurability(checks, { event, predicate, keys }, member);
  }
}

/** Isolation levels permit stale reads, so only a select of the latest state proves that a commit is lost. */
function checkDurability({ history, findings }: SelectionChecks, selection: Selection, member: Member): void {
  const { event, predicate, keys } = selection;
  const missed = member.writes
    .slice(possibleVersions(member, selection).at(-1))
    .find((write) => write.isAcknowledged && !write.hadNoEffect && write.event < history.pair[event]!);
  if (missed === undefined) return;
  const result = keys.has(member.key) ? 'still got' : 'did not get';
  findings.add(
    'lost-commit',
    [missed.event, event],
    () =>
      phrase`${nameOp(history, missed.event, 'transaction')} ${PAST_TENSE[missed.f]} row ${member.key} and committed. Later,
        ${nameOp(history, event, 'transaction')} selected the rows with group = ${predicate[2]} from the latest state, but ${result} row ${member.key}.`,
  );
}
