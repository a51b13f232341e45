import type { ApiRequest, Maintenance, Verification } from '../../../histories/compared-operations.ts';
import { withoutSecrets } from '../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, SECOND } from '../../core/world/nanos.ts';
import { symptomOf } from './judge-native.ts';
import type { NativeRun, Step } from './native-run.ts';
import type { NativeFailure } from './protocol.ts';
import { commandOf } from './shrink-native.ts';

/** The virtual time that a script allows for a request, and for any other step. */
const STEP_TIMES = { request: 20 * MILLISECOND, other: 2 * SECOND };

const RECOVERIES: Readonly<Record<NonNullable<Verification['after']>, string>> = {
  restart: 'stop all nodes with SIGTERM, start them again, and compare the contents',
  kill: 'kill all nodes with SIGKILL while the client is connected, start them again, and compare the contents',
  copy: 'start a server on a copy of the files, and compare the contents',
};

/** Describes a failed run for the campaign. */
export function failureOf(run: NativeRun, isPartial = true): NativeFailure {
  const symptom = symptomOf(run.test, run.events)!;
  const commands = run.steps.filter(({ f }) => f === 'request').map(commandOf);
  return {
    ...symptom,
    commands,
    isPartial,
    spec: scriptOf(run),
    events: run.events,
    logs: run.logs,
    text: textOf(run),
  };
}

/** The test that performs a run's steps in virtual time. Every run there ends with the integrity checks. */
function scriptOf({ test, steps }: NativeRun): TestSpec {
  const operations = steps
    .filter(({ f }) => f !== 'integrity')
    .map((step) => ({ at: 0, thread: 0, ...step }));
  const time = operations.reduce((sum, { f }) => sum + STEP_TIMES[f === 'request' ? f : 'other'], 0);
  return {
    ...test.spec,
    timeLimit: Math.ceil(time / SECOND + 1) * SECOND,
    timeout: 60 * SECOND,
    script: { operations, faults: [] },
  };
}

/** Lists the steps so that they can be repeated without Momus. Lines that begin with `#` are instructions. */
function textOf({ test: { spec }, deployment, steps }: NativeRun): string {
  const lineOf = ({ f, value }: Step): string => {
    if (f === 'request') return deployment.api!.format?.(value as ApiRequest) ?? JSON.stringify(value);
    if (f === 'integrity')
      return `# run the integrity checks: ${Object.keys(deployment.integrity!).join(', ')}`;
    if (f === 'compare') return '# compare the contents with those of the reference node';
    if (f === 'maintain') {
      const { operation } = value as Maintenance;
      return `# run ${operation}, which ${deployment.maintenance![operation]!.about}`;
    }
    const { after } = (value ?? {}) as Verification;
    return `# ${after === undefined ? 'compare the contents of all nodes' : RECOVERIES[after]}`;
  };
  const parameters = Object.entries(withoutSecrets(spec).systemParameters).filter(
    ([, value]) => value !== '',
  );
  const header = [
    `# ${spec.system} on ${spec.nodes} node${spec.nodes === 1 ? '' : `s; the client is connected to ${steps[0]?.node}`}`,
    ...parameters.map(([name, value]) => `# ${name}: ${value}`),
  ];
  return `${[...header, ...steps.map(lineOf)].join('\n')}\n`;
}
