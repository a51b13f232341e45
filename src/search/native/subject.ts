import type { PlainParameters } from '../../core/spec/plain-parameters.ts';
import type { Registry } from '../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import { deploy } from '../../core/world/deploy.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { DeployOptions } from '../../core/world/system.ts';
import { requireReferenceVersion } from '../../run/worlds/reference-node.ts';
import { requirePrograms } from '../../worlds/local/programs/missing.ts';
import type { FindCommand } from '../../worlds/local/programs/required.ts';
import { serverCommandsWith } from '../../worlds/local/programs/server-commands.ts';
import { asDrawn } from '../campaign/general/subject.ts';

/** The number of runs that overlap, because servers spend much of their start and shutdown waiting. */
const LANES = 4;

/** The share of the sandbox's limits that the idle servers of all lanes may use. */
const IDLE_SHARE = 0.6;

/** The servers of one native run. */
export interface Setup {
  readonly parameters: PlainParameters;
  readonly nodes: number;
  readonly hasReference: boolean;
}

/** A test's system in a sandbox, with the facts that earlier runs have shown about it. */
export class Subject {
  readonly test: SystemTest;
  readonly find: FindCommand;
  /** Whether a run has started its servers. The first run shows the facts below. */
  hasStarted = false;
  /** Whether the servers listen only on the addresses of their nodes, so that several can run side by side. */
  sharesMachine = false;
  /** The share of the sandbox's limits that an idle node uses. */
  nodeSize = 0;
  /** Whether a server can start on a copy of the files of a running server. */
  startsFromCopy = true;
  /** Whether a cluster of several nodes starts; undefined until a run has tried. */
  startsCluster: boolean | undefined;
  /** The descriptions of the server's commands. */
  commands: Readonly<Record<string, unknown>> = {};
  /** The server's own settings, each with the values to draw. */
  settings: Readonly<Record<string, readonly (string | number)[]>> = {};
  private readonly registry: Registry;

  constructor(test: SystemTest, registry: Registry) {
    this.test = test;
    this.registry = registry;
    const { options, deployment } = this.deploy(test);
    requirePrograms(deployment.requires);
    requireReferenceVersion(options, deployment);
    const find = serverCommandsWith(deployment.requires);
    const found = new Map<string, ReturnType<FindCommand>>();
    this.find = (program, installedIn) => {
      const key = JSON.stringify([program, installedIn]);
      if (!found.has(key)) found.set(key, find(program, installedIn));
      return found.get(key)!;
    };
  }

  /** How many runs with this number of nodes may overlap. */
  lanesFor(nodes: number): number {
    const fitting = Math.floor(IDLE_SHARE / (nodes * this.nodeSize));
    // A slow start keeps the CPU busy.
    return this.sharesMachine && !this.test.system.slowStart ? Math.max(1, Math.min(LANES, fitting)) : 1;
  }

  /** The test without faults that has these servers. Only a test with one client gets a reference node. */
  resolve({ parameters, nodes, hasReference }: Setup): SystemTest {
    const input = { ...this.test.spec, systemParameters: parameters, nodes, nemeses: [] };
    return resolveSpec({ ...input, concurrency: hasReference ? 1 : 2 }, this.registry);
  }

  /** Deploys a test for native runs. */
  deploy({ system, spec, systemParameters }: SystemTest): {
    readonly options: DeployOptions;
    readonly deployment: ProcessDeployment;
  } {
    const options = {
      workload: spec.workload,
      bugs: new Set(spec.bugs),
      parameters: systemParameters,
      isNative: true,
    };
    return { options, deployment: asDrawn(deploy(system, options).deployment as ProcessDeployment) };
  }
}
