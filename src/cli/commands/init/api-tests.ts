// Finds a project's tests that send HTTP requests, by their source text.
import { posix } from 'node:path';
import type { ProjectFiles } from './project-files.ts';

/** How a test reaches the service: over a socket that it opens itself, at an address where it must be running, or by a function call. */
export type Access = 'starts-service' | 'needs-service' | 'no-socket';

/** A test file that sends requests. */
export interface ApiTest {
  readonly path: string;
  readonly access: Access;
  /** Its text, and that of the helpers that it imports. */
  readonly text: string;
}

const IN_TESTS = /(^|\/)(tests?|__tests__|specs?|e2e)\//;
const JS_TEST = /[.-](test|spec)\.[cm]?[jt]sx?$/;
const DECLARES_TEST = /^[^\S\r\n]*(describe|it|test|suite)(\.\w+)?\(/m;
const PYTHON_TEST = /(^|\/)(test_[^/]*|[^/]*_test|tests)\.py$/;

const CLIENT =
  /\b(supertest|superagent|chai-http|pactum|frisby|axios|undici|node-fetch)['"]|\bfetch\(|\bhttp\.(request|get)\(|^[^\S\r\n]*(import|from) (requests|httpx|aiohttp|urllib3?)\b/m;
const OWN_SERVER =
  /\b(request|supertest|agent|execute)\(\s*(?!\w*(url|host|address|base))[a-z_]|\.listen\(|getHttpServer\(|live_?server|\b(spawn|fork|Popen|make_server|startServer)\(|\buvicorn\./i;
const NO_SOCKET =
  /\.inject\(|\bapp\.(request|handle)\(|\b(TestClient|ASGITransport|APIClient|APITestCase)\b|\btest_client\(|\bself\.client\.(get|post)\(|AsyncClient\(\s*app=/;
const ADDRESS = /localhost|127\.0\.0\.1|(BASE|API|APP|SERVER)_?(URL|HOST)/i;

/** The project's test files. */
export function testFilesOf(files: ProjectFiles): string[] {
  const isTest = (path: string) =>
    PYTHON_TEST.test(path) ||
    ((JS_TEST.test(path) || (IN_TESTS.test(path) && /\.[cm]?[jt]s$/.test(path))) &&
      DECLARES_TEST.test(files.read(path)));
  return files.sources.filter((path) => isTest(path) && !/['"]momus\/test['"]/.test(files.read(path)));
}

/** Returns those of the test files that send requests. */
export function apiTestsAmong(paths: readonly string[], files: ProjectFiles): ApiTest[] {
  return paths.flatMap((path) => {
    const text = [...withHelpers(path, files)].map((file) => files.read(file)).join('\n');
    const access = accessOf(text);
    return access === undefined ? [] : [{ path, access, text }];
  });
}

function accessOf(text: string): Access | undefined {
  if (/\b(supertest|chai-http)['"]/.test(text))
    return OWN_SERVER.test(text) || !ADDRESS.test(text) ? 'starts-service' : 'needs-service';
  if (NO_SOCKET.test(text)) return 'no-socket';
  if (!CLIENT.test(text)) return undefined;
  if (OWN_SERVER.test(text)) return 'starts-service';
  return ADDRESS.test(text) || /api_url|base_url/.test(text) ? 'needs-service' : undefined;
}

/** A test file, with the files of the test directory that it imports, and pytest's fixtures. */
function withHelpers(test: string, files: ProjectFiles): Set<string> {
  const found = new Set([test]);
  for (const file of found) {
    const text = files.read(file);
    const directory = posix.dirname(file);
    const imported = file.endsWith('.py')
      ? [...text.matchAll(/^from (\.*)([\w.]*) import (\w+)/gm)].flatMap(([, dots, module, name]) => {
          const base = posix.join(
            dots ? posix.join(directory, '../'.repeat(dots.length - 1)) : '.',
            module!.replaceAll('.', '/'),
          );
          return [`${base}.py`, `${base}/${name}.py`];
        })
      : [...text.matchAll(/\b(?:from|import|require\()\s*['"](\.[^'"]*)['"]/g)].flatMap(([, path]) => {
          const stem = posix.join(directory, path!).replace(/\.[cm]?[jt]s$/, '');
          return ['.ts', '.js', '.mjs', '.cjs', '/index.ts', '/index.js'].map((suffix) => stem + suffix);
        });
    for (const path of imported) if (IN_TESTS.test(path) && files.has(path)) found.add(path);
  }
  // A fixture matters only to a test that takes a client, or that sends requests itself.
  if (test.endsWith('.py') && (/client/.test(files.read(test)) || CLIENT.test(files.read(test))))
    for (const path of files.sources)
      if (posix.basename(path) === 'conftest.py' && test.startsWith(path.slice(0, -'conftest.py'.length)))
        found.add(path);
  return found;
}
