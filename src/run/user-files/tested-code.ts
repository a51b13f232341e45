import { createHash } from 'node:crypto';
import { basename, resolve } from 'node:path';
import { fileHash } from '../../core/runtime/file-hash.ts';
import { withPortablePaths } from '../../core/spec/file/project-paths.ts';
import type { ResolvedSpec, SystemTest } from '../../core/spec/resolve.ts';
import { NOT_STORED } from '../../core/spec/secrets.ts';
import type { UsedVariables } from '../../core/spec/test-spec.ts';
import { deploy } from '../../core/world/deploy.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { sampleProcesses } from '../../core/world/sample-processes.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';
import { nodesIn } from '../../core/world/topology.ts';
import { commandsWith, installedIn, locateBinary } from '../../worlds/local/programs/required.ts';
import { variablesOf } from './module-variables.ts';
import { codeBelow, filesNamedBy, withNamedFiles } from './source-files.ts';
import { modulesOf } from './user-module.ts';

/**
 * Identifies the code that these tests run: the content of their `codeFilesOf`, and the variables that they read. It does not depend on
 * where the project or a program is installed. It is empty for built-in actors, which are part of Momus.
 */
export function codeId(tests: readonly ResolvedSpec[]): string {
  const distinct = new Map(tests.map((test) => [codeKeyOf(test), test]));
  const parts = [...distinct.values()].flatMap((test) => [
    ...codeFilesOf(test).map((file) => `${basename(file)} ${fileHash(file)}`),
    ...Object.entries(variablesIn(test)).map(
      ([name, value]) => `${name}=${value === NOT_STORED ? process.env[name] : value}`,
    ),
  ]);
  if (parts.length === 0) return '';
  return createHash('sha256')
    .update(JSON.stringify([...new Set(parts)].sort()))
    .digest('hex')
    .slice(0, 8);
}

/** The files of a test's code: the user's modules, the installed servers, the files in the nodes' commands, and the files that those name. */
export function codeFilesOf(test: ResolvedSpec): string[] {
  if (test.kind === 'function') return withNamedFiles([resolve(test.spec.system)]);
  return withNamedFiles([...modulesOf(test.spec), ...programFilesOf(test)]);
}

function variablesIn({ kind, spec: { system, variables = {} } }: ResolvedSpec): UsedVariables {
  // The spec of a function test lists its variables only after a run.
  const all = kind === 'function' ? variablesOf({ system, variables }) : variables;
  return withPortablePaths({ variables: all }).variables;
}

function codeKeyOf({ spec }: ResolvedSpec): string {
  const { system, workload, systemParameters, bugs, nodes, world, upgradeFrom, variables } = spec;
  const settings = [system, workload, systemParameters, bugs, nodes, world, upgradeFrom, variables];
  return JSON.stringify([settings, modulesOf(spec)]);
}

function programFilesOf({ spec, system, systemParameters, topology, servers }: SystemTest): string[] {
  if (!servers) return [];
  const options = { workload: spec.workload, bugs: new Set(spec.bugs), parameters: systemParameters };
  const deployment = deploy(system, options).deployment as ProcessDeployment;
  const { requires = [] } = deployment;
  const nodes = nodesIn(topology);
  const processes = nodes.flatMap((node) => sampleProcesses(deployment, node, nodes));
  const named = processes.flatMap(filesNamedBy);
  // The simulator has its own Node.js, and remote hosts have their own programs.
  if (spec.world === 'sim' || spec.world === 'running')
    return named.filter((file) => file !== process.execPath);
  const find = commandsWith(requires);
  const otherVersions = [spec.upgradeFrom, referenceVersionOf(systemParameters)].flatMap((directory) =>
    directory === undefined ? [] : installedIn(resolve(directory), requires),
  );
  const installed = [...requires, ...otherVersions].flatMap((required) => locateBinary(required) ?? []);
  return [
    ...named,
    ...processes.flatMap(({ command }) => find(command[0]).file ?? []),
    ...installed.flatMap((path) => [path, ...codeBelow(path)]),
  ];
}
