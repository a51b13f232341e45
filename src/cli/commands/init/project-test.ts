import { posix } from 'node:path';
import { literal } from '../../../core/text/literal.ts';
import { type Call, SERVICE_HOST } from './database-calls.ts';
import type { Variables } from './project-files.ts';
import type { Project } from './read-project.ts';

/** The name of a project's first test. That of a suite does not end in `.test.mjs`, because the suite's own runner would collect it. */
export function testNameOf({ hasSuite }: Project): string {
  return hasSuite ? 'suite.momus.mjs' : 'service.test.mjs';
}

/** Generates a project's first test. `cwd` leads from the test to the project. */
export function projectTest(project: Project, cwd: string): string {
  const { notes, envFiles, hasDotenv } = project;
  const imports = [
    ...(envFiles.length === 0
      ? []
      : [
          "import { readFileSync } from 'node:fs';",
          hasDotenv ? "import { parse } from 'dotenv';" : "import { parseEnv as parse } from 'node:util';",
        ]),
    "import { test } from 'momus/test';",
  ];
  const comments = notes.map((note) => `// ${note.replace(/[\n\r\u2028\u2029]/g, ' ')}`);
  const parts = [
    imports.join('\n'),
    comments.join('\n'),
    optionsOf(project, cwd),
    project.hasSuite ? suiteTest(project) : crashTest(project),
  ];
  return parts.filter(Boolean).join('\n\n');
}

function optionsOf({ defaults, envFiles, overrides }: Project, cwd: string): string {
  const read = (path: string) =>
    `...parse(readFileSync(${literal(posix.join(cwd, path))}, 'utf8').trimStart())`;
  const lines = [...propertiesOf(defaults), ...envFiles.map(read), ...propertiesOf(overrides)];
  return `const options = {
  cwd: ${literal(cwd)},
  env: {${lines.map((line) => `\n    ${line},`).join('')}${lines.length > 0 ? '\n  ' : ''}},
};`;
}

/** A test that searches the project's own suite for races. */
function suiteTest({ calls, mailServer }: Project): string {
  const source =
    mailServer &&
    `// Accepts every mail, and discards it.\nconst mailServer = String.raw\`${mailServer.source}\`;\n\n`;
  const start = mailServer && `  await host('${mailServer.host}').start('node', '-e', mailServer);\n`;
  return `${source ?? ''}test('the API tests have no races', { interleave: true }, async ({ host }) => {
${start ?? ''}${callsOf(calls)}
});
`;
}

/** A test that kills the service under load, and expects it to recover. */
function crashTest(project: Project): string {
  return `/** Returns the response's body. Throws if the service fails. */
async function request(method, path, body) {
  const json = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(\`http://${SERVICE_HOST}:${project.port}\${path}\`, { method, ...json });
  const text = await response.text();
  if (response.status >= 500) throw new Error(\`\${response.status} \${text}\`);
  return response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text;
}

test.each(5)('the service recovers from crashes', async ({ host, clients, faults, eventually }) => {
${callsOf(project.calls)}

  await Promise.all([
    faults({ for: '10 s', 'kill:duration=200ms': '${SERVICE_HOST}' }),
    // Replace this request with one that changes data, such as request('POST', '/orders', { item: 'tea' }).
    clients(3, { rate: 10, for: '10 s' }, ({ record }) => record('request', null, () => request('GET', '/'))),
  ]);

  // Replace this condition with your invariant, such as that every order is shipped.
  await eventually('the service responds', async () => (await request('GET', '/')) !== undefined, { within: '30 s' });
});
`;
}

/** The statements of a test that make these calls. */
export function callsOf(calls: readonly Call[]): string {
  return calls.map(statementOf).join('\n');
}

function statementOf({ host, method, words, env, isInProject, condition }: Call): string {
  const own = propertiesOf(env).join(', ');
  const options = isInProject
    ? own
      ? `{ ...options, env: { ...options.env, ${own} } }`
      : 'options'
    : own && `{ env: { ${own} } }`;
  const statement = `await host(${literal(host)}).${method}(${[...words.map(literal), options].filter(Boolean).join(', ')});`;
  return condition === undefined
    ? `  ${statement}`
    : `  // ${condition}\n  // ${statement.replace(/[\u2028\u2029]/g, ' ')}`;
}

function propertiesOf(env: Variables): string[] {
  return Object.entries(env).map(
    ([name, value]) => `${/^[A-Z_]\w*$/i.test(name) ? name : literal(name)}: ${literal(value)}`,
  );
}
