import { expect, test } from 'vitest';
import { textOf } from './page.ts';

const REFERENCE = textOf('docs/add-a-server.md');

/** Fields that only Momus sets or reads. */
const INTERNAL = ['installedIn', 'killsOf', 'programs'];

/** Each interface of a server module, its file in `src/core/world`, and the section that lists it; by default any. */
const INTERFACES: [name: string, file: string, section?: string][] = [
  ['System', 'system'],
  ['DeployOptions', 'system'],
  ['FailurePattern', 'system', 'Crashes'],
  ['Weakness', 'system', 'Crashes'],
  ['UpstreamBug', 'system', 'Crashes'],
  ['ProcessDeployment', 'process-deployment'],
  ['ServerProcess', 'process-deployment', 'Describe the server'],
  ['NodeLocation', 'node-location'],
  ['Cluster', 'process-deployment', 'Describe the server'],
  ['Role', 'roles', 'Roles'],
  ['Client', 'client', 'Write the client'],
  ['ServerClientContext', 'process-deployment'],
  ['StopRules', 'stop-rules', 'Declare how the server stops'],
  ['PermittedEnd', 'process-deployment', 'Crashes'],
  ['MemberChanges', 'process-deployment', 'Change membership'],
  ['MemberRules', 'member-rules', 'Change membership'],
  ['MemberStep', 'process-deployment', 'Change membership'],
  ['MaintenanceOperation', 'process-deployment', 'Declare maintenance and integrity checks'],
  ['MaintenanceStep', 'process-deployment', 'Declare maintenance and integrity checks'],
  ['IntegrityCheck', 'process-deployment', 'Declare maintenance and integrity checks'],
  ['UpgradeRules', 'process-deployment', 'Upgrade rules'],
  ['Procedure', 'process-deployment', 'Procedures'],
  ['ProcedureSteps', 'process-deployment', 'Procedures'],
  ['ServerApi', 'server-api', 'Test the whole API'],
  ['RequestContext', 'server-api', 'Test the whole API'],
];

test.each(INTERFACES)('the reference of server modules names every field of %s', (name, file, section) => {
  const fields = fieldsOf(name, textOf(`src/core/world/${file}.ts`));
  expect(fields).not.toEqual([]);
  const named = namesIn(section === undefined ? REFERENCE : sectionOf(section));
  expect(fields.filter((field) => !named.has(field) && !INTERNAL.includes(field))).toEqual([]);
});

/** The direct members of an interface, which the formatter indents by two spaces. */
function fieldsOf(name: string, source: string): string[] {
  const start = source.indexOf(`export interface ${name} `);
  if (start < 0) return [];
  const body = source.slice(start, source.indexOf('\n}\n', start));
  return [...body.matchAll(/^ {2}(?:readonly )?(\w+)\??[:(<]/gm)].map(([, field = '']) => field);
}

function sectionOf(heading: string): string {
  return REFERENCE.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
}

/** The identifiers in inline code, outside of string literals. */
function namesIn(text: string): Set<string> {
  const spans = text.replace(/^```[\s\S]*?^```$/gm, '').match(/`[^`\n]+`/g) ?? [];
  return new Set(spans.flatMap((span) => span.replace(/'[^']*'/g, '').match(/\w+/g) ?? []));
}
