import { groupBy } from '../../../checkers/history/operations.ts';
import {
  ALL_HOSTS,
  DISK_SABOTAGE,
  type DiskSabotageKind,
  type Sabotage,
} from '../../core/faults/sabotage/sabotage.ts';
import type { Seed } from '../../core/world/random.ts';
import type { OperationKind, Survey } from '../../run/mutants/survey.ts';

/** A sabotage to try, with the seeds in which it can take effect. */
export interface Mutant {
  readonly sabotage: Sabotage;
  readonly seeds: readonly Seed[];
  /** The reason to report if `seeds` is empty. */
  readonly obstacle: string;
}

type Surveys = ReadonlyMap<Seed, Survey>;

/** Maximum length of a constant result, which must fit in `--sabotage` on a command line. */
const MAX_RESULT_LENGTH = 500;

/** Plans a test's mutants from its passing runs: three per host, three for all hosts together, and two per operation kind. */
export function planMutants(surveys: Surveys): Mutant[] {
  const all = [...surveys.values()];
  const hosts = [...new Set(all.flatMap(({ hosts, killed }) => (hosts.length > 0 ? hosts : killed)))];
  const kinds = groupBy(
    all.flatMap(({ operations }) => operations),
    ({ f }) => f,
  );
  return [
    ...DISK_SABOTAGE.flatMap((kind) => diskMutants(kind, hosts, surveys)),
    ...[...kinds].flatMap(([f, occurrences]) => operationMutants(f, occurrences, surveys)),
  ];
}

function seedsWhere(surveys: Surveys, predicate: (survey: Survey) => boolean): Seed[] {
  return [...surveys].flatMap(([seed, survey]) => (predicate(survey) ? [seed] : []));
}

function diskMutants(kind: DiskSabotageKind, hosts: readonly string[], surveys: Surveys): Mutant[] {
  const affectedHosts = ({ killed, lostPower }: Survey) => (kind === 'ignore-fsync' ? lostPower : killed);
  const [hostObstacle, allHostsObstacle] =
    kind === 'ignore-fsync'
      ? ['never loses power', 'no host loses power']
      : ['is never killed', 'no host is killed'];
  const perHost = hosts.map((target) => ({
    sabotage: { kind, target },
    seeds: seedsWhere(surveys, (survey) => affectedHosts(survey).includes(target)),
    obstacle: `${target} ${hostObstacle}`,
  }));
  if (hosts.length < 2) return perHost;
  const allHosts = {
    sabotage: { kind, target: ALL_HOSTS },
    seeds: seedsWhere(surveys, (survey) => affectedHosts(survey).some((host) => hosts.includes(host))),
    obstacle: allHostsObstacle,
  };
  const applicable = perHost.filter(({ seeds }) => seeds.length > 0).length;
  if (applicable === 0) return [allHosts];
  // Also sabotage all hosts at once, because replication may hide the sabotage of a single host.
  return applicable === 1 ? perHost : [...perHost, allHosts];
}

function operationMutants(f: string, kinds: readonly OperationKind[], surveys: Surveys): Mutant[] {
  const seeds = seedsWhere(surveys, ({ operations }) => operations.some((kind) => kind.f === f));
  const mutant = (sabotage: Omit<Sabotage, 'target'>, obstacle = ''): Mutant => ({
    sabotage: { ...sabotage, target: f },
    seeds: obstacle === '' ? seeds : [],
    obstacle,
  });
  const varies = kinds.some((kind) => kind.varies);
  // Reads get no `twice` mutant, because repeating a read changes nothing.
  if (kinds[0]!.isRead)
    return [mutant({ kind: 'stale' }, varies ? '' : `no ${f} is repeated with another result`)];
  const twice = mutant({ kind: 'twice' });
  if (kinds.every(({ echoes }) => echoes)) return [twice, mutant({ kind: 'skip' })];
  const [result, ...others] = new Set(kinds.flatMap(({ results }) => results));
  if (others.length === 0 && result!.length <= MAX_RESULT_LENGTH)
    return [twice, mutant({ kind: 'skip', result })];
  if (varies) return [twice, mutant({ kind: 'stale' })];
  return [twice, mutant({ kind: 'skip' }, `the result of ${f} cannot be known without executing it`)];
}
