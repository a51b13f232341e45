// An assertion or a label that cannot match checks nothing. So each pattern of a built-in module needs a sample of real text.
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { ANOMALIES } from '../../../../checkers/glossary/anomalies.ts';
import { UsageError } from '../../../../src/core/errors/usage-error.ts';
import { readPlainParameters } from '../../../../src/core/spec/plain-parameters.ts';
import type { ProcessDeployment } from '../../../../src/core/world/process-deployment.ts';
import type { System } from '../../../../src/core/world/system.ts';
import { ISOLATION, LOSS, STALENESS } from '../../../../src/findings/symptom.ts';
import { linuxSystems } from '../../../../src/systems/servers/registry.ts';
import { NEAR_MISSES, SAMPLES, SERVER_ASSERTIONS } from './samples.ts';

const inRepository = (path: string) => new URL(`../../../../${path}`, import.meta.url);

/** The defaults, and each other value of one parameter or drawn setting. */
function variationsOf({ parameters, tunables = {} }: System): Record<string, string>[] {
  const ofParameters = Object.entries(parameters).flatMap(([name, parameter]) => {
    const values =
      parameter.type === 'choice' ? parameter.of : parameter.type === 'boolean' ? [true, false] : [];
    return values.map((value) => ({ [name]: String(value) }));
  });
  const ofSettings = Object.entries(tunables)
    .filter(([name]) => !name.startsWith('param.'))
    .flatMap(([name, values]) => values.map((value) => ({ settings: `${name}=${value}` })));
  return [{}, ...ofParameters, ...ofSettings];
}

function declarationsOf(system: System) {
  const variations = variationsOf(system).map((given) =>
    readPlainParameters(system.parameters, given, system.name),
  );
  const deployments = variations.flatMap((parameters) => {
    try {
      const options = { workload: Object.keys(system.serves)[0]!, bugs: new Set<string>(), parameters };
      return system.deploy(options) as ProcessDeployment;
    } catch (error) {
      // Some parameters need another one.
      if (error instanceof UsageError) return [];
      throw error;
    }
  });
  const bugs = variations.flatMap((parameters) => system.upstreamBugs?.(parameters) ?? []);
  const labels = [...variations.flatMap((parameters) => system.weaknesses?.(parameters) ?? []), ...bugs];
  const patterns = [
    ...deployments.flatMap(({ assertions = [] }) => assertions.map(({ pattern }) => pattern)),
    ...deployments.flatMap(({ mayEnd = [] }) => mayEnd.map(({ says }) => says)),
    ...labels.flatMap(({ message, operation }) => [message ?? [], operation ?? []].flat()),
  ];
  return {
    deployments,
    bugs,
    labels,
    patterns: [...new Map(patterns.map((one) => [`${one}`, one])).values()],
  };
}

describe.each(Object.entries(linuxSystems))('%s', (name, system) => {
  const { deployments, bugs, labels, patterns } = declarationsOf(system);
  const samples = SAMPLES[name] ?? [];
  const matchesOf = (text: string) => patterns.flatMap((pattern) => pattern.exec(text) ?? []);

  test('each pattern has a sample, and each sample matches', () => {
    expect(patterns.filter((pattern) => !samples.some(({ text }) => pattern.test(text)))).toEqual([]);
    expect(samples.filter(({ text }) => matchesOf(text).length === 0)).toEqual([]);
    expect((NEAR_MISSES[name] ?? []).flatMap(matchesOf)).toEqual([]);
    for (const { from, text, groups, literal } of samples) {
      if (groups)
        expect(patterns.map((pattern) => ({ ...pattern.exec(text)?.groups }))).toContainEqual(groups);
      if (literal) expect(readFileSync(inRepository(from), 'utf8'), from).toContain(literal);
    }
  });

  test('its labels name anomalies, operations and pages that exist', () => {
    const checks = deployments.flatMap(({ integrity = {} }) => Object.keys(integrity));
    const own = SERVER_ASSERTIONS[name] ?? [];
    const known = [
      ...Object.keys(ANOMALIES),
      LOSS,
      STALENESS,
      ISOLATION,
      ...checks.map((check) => `corrupt-state ${check}`),
    ];
    const named = new Set(labels.flatMap(({ anomalies }) => anomalies));
    expect([...named].filter((kind) => !known.includes(kind)).sort()).toEqual(own);

    const operations = deployments.flatMap(({ maintenance = {} }) => Object.keys(maintenance));
    const faults = labels.flatMap(({ after = [], without = [] }) => [...after, ...without]);
    for (const fault of new Set(faults))
      if (fault.endsWith(' (maintenance)')) expect(operations).toContain(fault.split(' ')[0]);

    const pages = bugs.map(({ link }) => link.split('#')[0]!).filter((link) => !URL.canParse(link));
    expect(pages.filter((page) => !existsSync(inRepository(page)))).toEqual([]);
  });
});
