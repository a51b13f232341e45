import { CATALOGUE } from '../../../../checkers/catalogue.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { counted } from '../../../core/text/counts.ts';
import { testsToRun } from '../../../core/world/function-tests.ts';
import { promisesInTime } from '../../../core/world/liveness.ts';
import { formatDuration } from '../../../core/world/nanos.ts';
import { formatDefault, type Parameters } from '../../../core/world/parameters.ts';
import { LECTURES, type System } from '../../../core/world/system.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { type Entry, entryList } from '../../../report/entry-list.ts';
import { settingsSummary } from '../../../report/explain/test-file.ts';
import { registry } from '../../../run/registry.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import { choose } from '../../flags/choose.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const LISTS: Readonly<Record<string, (system: string | undefined) => Entry[]>> = {
  systems: () => byLecture().map(systemEntry),
  bugs: bugEntries,
  workloads: () =>
    Object.values(registry.workloads).map(({ name, about, parameters }) => ({
      name,
      about,
      details: [`supported by ${systemsServing(name).join(', ')}`, ...parameterLines(parameters)],
    })),
  nemeses: () =>
    Object.values(registry.nemeses).map(({ name, about, parameters }) => ({
      name,
      about,
      details: parameterLines(parameters),
    })),
  checkers: () => Object.entries(CATALOGUE).map(([name, { about }]) => ({ name, about, details: [] })),
};

/** The lists of what the store holds. All other lists describe Momus itself. */
const STORED = ['runs', 'findings', 'coverage'];

/** Maps the lists whose entries `momus explain` can explain to the placeholder in the printed hint. */
const EXPLAIN_PLACEHOLDERS: Readonly<Record<string, string>> = { systems: 'SYSTEM', bugs: 'BUG' };

/** `momus list`: prints what Momus or a user's file declares. Returns the exit code. */
export async function listDeclared(
  topic: string | undefined,
  system: string | undefined,
  json: boolean,
  terminal: Terminal,
): Promise<number> {
  if (topic !== undefined && isPath(topic)) return listFile(topic, json, terminal);
  if (topic === undefined)
    throw new UsageError(`specify what to list: ${[...Object.keys(LISTS), ...STORED].join(', ')}`);
  const entries = LISTS[choose(topic, [...Object.keys(LISTS), ...STORED], 'list')]!;
  if (system !== undefined && topic !== 'bugs')
    throw new UsageError(`only bugs are listed by system; leave out the system: momus list ${topic}`);
  terminal.out(json ? JSON.stringify(entries(system), null, 2) : entryList(entries(system), terminal));
  if (!json && topic in EXPLAIN_PLACEHOLDERS)
    terminal.out(
      `\n${terminal.paint.dim(`${terminal.momus} explain ${EXPLAIN_PLACEHOLDERS[topic]} shows more`)}`,
    );
  return EXIT.valid;
}

/** Lists the tests of a file, or the system that it exports. */
async function listFile(path: string, json: boolean, terminal: Terminal): Promise<number> {
  const { systems, functionTests } = await registryWith({ system: path });
  const tests = functionTests[path]?.tests ?? [];
  const running = new Set(testsToRun(tests));
  const entries =
    path in functionTests
      ? tests.map((test) => ({
          name: test.name,
          about: settingsSummary(test, running.has(test)),
          details: [],
        }))
      : [systemEntry(systems[path]!)];
  terminal.out(json ? JSON.stringify(entries, null, 2) : entryList(entries, terminal));
  return EXIT.valid;
}

/** Returns all systems, grouped by their `lecture` and in the order of `LECTURES`. */
function byLecture(): System[] {
  return LECTURES.flatMap((lecture) =>
    Object.values(registry.systems).filter((system) => system.lecture === lecture),
  );
}

function systemEntry({ name, about, lecture, serves, bugs, guarantees }: System): Entry {
  const bugCount = counted(Object.keys(bugs).length, 'bug');
  const liveness = promisesInTime(guarantees.liveness).map(({ property, within }) =>
    within === 0 ? property : `${property} within ${formatDuration(within)}`,
  );
  const guaranteeText = [...guarantees.safety, ...liveness].join(', ');
  return {
    name,
    about,
    group: lecture,
    details: [
      `workloads ${Object.keys(serves).join(', ')} · ${bugCount}`,
      ...(guaranteeText === '' ? [] : [`guarantees ${guaranteeText}`]),
    ],
  };
}

function bugEntries(systemName: string | undefined): Entry[] {
  const names = Object.keys(registry.systems);
  if (systemName !== undefined) choose(systemName, names, 'list bugs');
  return Object.values(registry.systems)
    .filter(({ name }) => systemName === undefined || name === systemName)
    .flatMap(({ name: system, bugs }) =>
      Object.entries(bugs).map(([bug, { about, workload, nemeses }]) => ({
        name: `${system} ${bug}`,
        about,
        details: [`shown by workload ${workload} under ${nemeses.join(', ')}`],
      })),
    );
}

function systemsServing(workload: string): string[] {
  return Object.values(registry.systems)
    .filter(({ serves }) => Object.hasOwn(serves, workload))
    .map(({ name }) => name);
}

/** Formats one line per parameter, such as `interval=2s: healthy time before each fault`. An enum's line also lists its values. */
function parameterLines(parameters: Parameters): string[] {
  return Object.entries(parameters).map(([name, parameter]) => {
    const choices = 'of' in parameter ? ` (${parameter.of.join(', ')})` : '';
    return `${name}=${formatDefault(parameter)}: ${parameter.about}${choices}`;
  });
}
