import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { problemWithAssertions } from '../../core/world/log-assertion.ts';
import { problemWithMaintenance } from '../../core/world/maintenance-rules.ts';
import { problemWithRoles } from '../../core/world/roles.ts';
import { problemWithStopRules } from '../../core/world/stop-rules.ts';
import type { Deployment } from '../../core/world/system.ts';
import {
  ACTOR_DEPLOYMENT,
  type Fields,
  MESSAGE_DEPLOYMENT,
  SERVER_DEPLOYMENT,
  unknownFields,
} from './module-fields.ts';

/** Calls a user's `deploy` and validates the result. Throws a `UsageError` prefixed with `where` if either step fails. */
export function checkedDeploy(deploy: () => unknown, where: string): Deployment {
  let deployment: unknown;
  try {
    deployment = deploy();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { error: message, at } = thrownBy(error);
    throw new UsageError(`${where}: deploy threw ${message}${at === undefined ? '' : ` at ${at}`}`, {
      cause: error,
    });
  }
  const problem = problemWith(deployment);
  if (problem !== undefined) throw new UsageError(`${where}: ${problem}`);
  return deployment as Deployment;
}

function problemWith(deployment: unknown): string | undefined {
  if (deployment instanceof Promise)
    return 'deploy returns a promise; it must return { program, client } synchronously';
  if (typeof deployment !== 'object' || deployment === null)
    return `deploy returns ${deployment === null ? 'null' : typeof deployment}, where { program, client } was expected`;
  const fields = deployment as Readonly<Record<string, unknown>>;
  const isServers = 'processes' in fields || 'newClient' in fields;
  const protocolFunctions = 'greetings' in fields ? ['greetings', 'services'] : ['ready'];
  const needed = isServers ? ['processes', ...protocolFunctions, 'newClient'] : ['program', 'client'];
  const missing = needed.find((name) => typeof fields[name] !== 'function');
  if (missing !== undefined)
    return `the result of deploy has no function "${missing}"; it needs ${needed.join(', ')}`;
  if (!isServers && /^class\b/.test(Function.prototype.toString.call(fields.program)))
    return 'deploy returns a class as its program; write program: (context) => new MyProgram(context)';
  if (isServers && !('greetings' in fields))
    return (
      unknownField(fields, SERVER_DEPLOYMENT) ??
      problemWithAssertions(fields.assertions) ??
      problemWithStopRules(fields) ??
      problemWithLatency(fields.linkLatency) ??
      problemWithRoles(fields) ??
      problemWithMaintenance(fields) ??
      ((fields.nodes ?? fields.roles) ? undefined : 'the result of deploy needs "nodes" or "roles"')
    );
  if (fields.roles !== undefined)
    return 'roles are supported only for servers, not for actors or programs that use stdin and stdout';
  return unknownField(fields, isServers ? MESSAGE_DEPLOYMENT : ACTOR_DEPLOYMENT);
}

function unknownField(deployment: object, fields: Fields): string | undefined {
  return unknownFields('deploy()', deployment, fields)[0]?.message;
}

/** The minimum catches values in milliseconds. */
function problemWithLatency(latency: unknown): string | undefined {
  if (latency === undefined || (Number.isSafeInteger(latency) && (latency as number) >= 10_000))
    return undefined;
  return 'linkLatency must be a whole number of nanoseconds, and at least 10,000; write 5e6 for 5 ms';
}
