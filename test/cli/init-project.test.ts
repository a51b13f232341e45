import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { entryPointOf } from '../../src/cli/commands/init/entry-point.ts';
import { migrationsOf } from '../../src/cli/commands/init/migrations.ts';
import { ProjectFiles } from '../../src/cli/commands/init/project-files.ts';
import { projectTest } from '../../src/cli/commands/init/project-test.ts';
import { type Project, readProject } from '../../src/cli/commands/init/read-project.ts';

type Files = Record<string, string>;

function directoryWith(files: Files) {
  const root = mkdtempSync(join(tmpdir(), 'momus-init-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries({ '.git': '', ...files })) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  return root;
}

const manifest = (scripts: Files, ...packages: string[]) => ({
  'package.json': JSON.stringify({
    scripts,
    dependencies: Object.fromEntries(packages.map((name) => [name, '*'])),
  }),
});
const read = (files: Files, only?: string) => readProject(directoryWith(files), only)!;
const lines = ({ calls }: Project) =>
  calls.map(({ host, method, words }) => `${host} ${method} ${words.join(' ')}`);
const envOf = ({ defaults, overrides }: Project) => ({ ...defaults, ...overrides });

const SERVICE = { ...manifest({ start: 'node server.js' }), 'server.js': '' };
const API_TEST = {
  'test/api/a.test.js': "const request = require('supertest');\ntest('a', () => request(app).get('/'));",
};

test.each<[Files, string | undefined, Files?]>([
  [{ dev: 'tsx watch --env-file=.env src/main.ts', start: 'next start' }, 'src/main.ts'],
  [{ start: 'MODE=web node ./dist/main.js --quiet' }, 'src/main.ts --quiet', { MODE: 'web' }],
  [
    { start: 'node -r ./src/preload.js dist/src/main' },
    'src/main.ts',
    { NODE_OPTIONS: '-r ./src/preload.js' },
  ],
  [
    { start: 'cross-env A="b c" node --inspect -r dotenv/config bin/www' },
    'node -r dotenv/config bin/www',
    { A: 'b c' },
  ],
  [{ dev: 'nodemon --watch src -e ts -r ts-node/register src/main.ts' }, 'src/main.ts'],
  [{ 'start:dev': 'nest start --watch' }, 'src/main.ts'],
  [{ dev: 'next dev', start: 'next start' }, 'npm run start'],
  [{ start: 'tsc && node dist/main.js' }, 'src/main.ts'],
  [{ start: 'node dist/main.js | pino-pretty' }, 'npm run start'],
  [{ test: 'vitest' }, undefined],
])('the entry point of %j', (scripts, command, env = {}) => {
  const root = directoryWith({
    ...manifest(scripts),
    'src/main.ts': '',
    'src/preload.js': '',
    'bin/www': '',
  });
  const step = entryPointOf(new ProjectFiles(root));
  expect([step?.words.join(' '), step?.env ?? {}]).toEqual([command, env]);
});

test.each<[Files, Files, string[]]>([
  [
    { 'migration:generate': 'x', 'migration:run': 'npm run orm -- migration:run', orm: 'typeorm -d a.js' },
    {},
    ['typeorm -d a.js migration:run'],
  ],
  [{ 'db:migrate': 'prisma migrate dev' }, {}, ['prisma migrate deploy']],
  [{ premigrate: 'echo a', migrate: 'tsx migrate.ts up', 'migrate:down': 'x' }, {}, ['migrate.ts up']],
  [
    {},
    { 'db/knexfile.js': 'module.exports = { test: {} }' },
    ['knex migrate:latest --knexfile db/knexfile.js --env test'],
  ],
  [{}, { 'alembic.ini': '', '.venv/bin/python': '' }, ['.venv/bin/python -m alembic upgrade head']],
  [{ start: 'x' }, {}, []],
])('the migration of %j %j', (scripts, files, commands) => {
  const root = directoryWith({ ...manifest(scripts), 'migrate.ts': '', ...files });
  expect(migrationsOf(new ProjectFiles(root), true).map(({ words }) => words.join(' '))).toEqual(commands);
});

test.each<[Files, string[]]>([
  [
    {
      test: 'docker compose up -d && yarn db:push && jest -i --coverage --maxWorkers 4 && docker compose down',
      'db:push': 'prisma db push',
    },
    ['prisma db push', 'jest test/api/ --runInBand --coverage=false --watchman=false --forceExit'],
  ],
  [
    { test: 'jest', 'test:e2e': 'node --experimental-vm-modules node_modules/jest/bin/jest.js -c e2e.json' },
    [
      'node --experimental-vm-modules node_modules/jest/bin/jest.js -c e2e.json --runInBand --coverage=false --watchman=false --forceExit',
    ],
  ],
  [
    { pretest: 'eslint .', test: 'nyc --reporter text _mocha --parallel test/**/*.js' },
    ['_mocha test/**/*.js --exit'],
  ],
  [
    { test: 'vitest watch --coverage' },
    ['vitest test/api/ --run --no-file-parallelism --coverage.enabled=false'],
  ],
  [
    { test: 'node --env-file .env --test test/*/*.js' },
    ['sh -c node --test --test-concurrency=1 --test-force-exit test/*/*.js'],
  ],
  [{ test: 'jest | tee log' }, ['npm run test']],
])('the suite of %j', (scripts, commands) => {
  const project = read({ ...manifest(scripts), ...API_TEST, 'test/unit/b.test.js': "test('b', () => {});" });
  expect(lines(project)).toEqual(commands.map((command) => `api run ${command}`));
});

test('an old vitest gets flags that it has', () => {
  const installed = { 'node_modules/vitest/package.json': '{ "version": "0.28.4" }' };
  const project = read({ ...manifest({ test: 'vitest' }), ...API_TEST, ...installed });
  expect(lines(project)).toEqual([expect.stringMatching(/vitest .*--run --no-threads$/)]);
});

test('a Flask application whose main block creates its tables runs as a script', () => {
  const project = read({
    'requirements.txt': 'flask\npytest\n',
    'app.py': "app = Flask(__name__)\nif __name__ == '__main__':\n    db.create_all()\n    app.run()\n",
    'test_api.py': "import requests\nrequests.get('http://localhost:5000')\n",
  });
  expect(lines(project)).toContain('api start python3 app.py');
});

test("a package uses its workspace's compose file, whose published ports identify the databases", () => {
  const root = directoryWith({
    'package.json': '{}',
    'compose.yaml': `services:
  db: { image: 'postgres:16', ports: ['5433:5432'], environment: { POSTGRES_DB: shop, POSTGRES_USER: app } }
  cache: { image: 'redis:7', ports: ['6379:6379'] }
  jobs: { image: 'valkey/valkey', ports: ['6380:6379'] }
  mail: { image: axllent/mailpit }`,
    'api/package.json': SERVICE['package.json'],
    'api/server.js': '',
    'api/.env': 'SECRET=1',
    'api/.env.example':
      '\ufeffDB_HOST=localhost\r\nDB_PORT=5433\r\nQUEUE=redis://:pw@127.0.0.1:6380/1\r\nPORT=8080\r\nHOST=localhost\r\nSELF=http://localhost:8080/a\r\nKEY= # fill in\r\nWORD=pa$word\r\n',
  });
  const project = readProject(join(root, 'api'))!;
  expect(project.calls[0]).toMatchObject({ host: 'db', env: { POSTGRES_DB: 'shop', POSTGRES_USER: 'app' } });
  expect(envOf(project)).toEqual({
    ...{ DB_HOST: 'db', DB_PORT: '5432', QUEUE: 'redis://jobs:6379/1', KEY: '', WORD: 'pa$word' },
    ...{ PORT: '8080', HOST: '0.0.0.0', SELF: 'http://api:8080/a' },
  });
  expect(project.notes.join()).toMatch(/mail \(axllent\/mailpit\) is not started.*no value.*KEY/);
});

test("a compose file gives the service's variables and the init scripts, even if its env_file is missing", () => {
  const project = read({
    ...SERVICE,
    'init/2.sql': '',
    'init/1.sql': 'create database other;',
    'init/3.sql.gz': '',
    'compose.yaml': `services:
  app: { build: ., env_file: .env, environment: ['A=postgres://u@db/shop', 'B=postgres://u@db/other', 'C=postgres://u@db/\${NAME:-third}'] }
  db: { image: postgres, volumes: ['./init:/docker-entrypoint-initdb.d:ro'], environment: { POSTGRES_USER: u } }`,
  });
  expect(project.calls.map(({ words }) => words.at(-1))).toEqual([
    'postgres',
    'init/1.sql',
    'init/2.sql',
    'CREATE DATABASE "third"',
    'server.js',
  ]);
  expect(project.notes.join()).toContain('init/3.sql.gz of db is not run');
});

test('a suite reads .env when it runs, and the test has none of its secrets', () => {
  const project = read({
    ...manifest({ test: 'dotenv -e .env.ci -- mocha' }),
    ...API_TEST,
    '.env.example': 'TOKEN=example\nLEVEL=info',
    '.env': 'TOKEN=CANARY\nDATABASE_URL=postgres://ann:CANARY@db.example.com/live?sslmode=require',
    '.env.ci': 'MYSQL_HOST=localhost\nMYSQL_USER=bob\nMYSQL_PASSWORD=CANARY',
    'compose.yaml': 'services: { app: { build: ., environment: { COPY: "$TOKEN" } } }',
  });
  expect(projectTest(project, '.')).not.toContain('CANARY');
  expect(project.envFiles).toEqual(['.env', '.env.ci']);
  expect(project.defaults).not.toHaveProperty('TOKEN');
  expect(project.overrides).toMatchObject({
    DATABASE_URL: 'postgres://ann:test@postgres:5432/live',
    MYSQL_PASSWORD: 'test',
  });
  expect(project.calls[1]!.env).toEqual({ MYSQL_USER: 'bob', MYSQL_PASSWORD: 'test' });
});

test("a database whose address is in the code runs on the suite's host, unless a variable overrides that address", () => {
  const project = read({
    ...manifest({ test: 'mocha' }),
    ...API_TEST,
    '.env.example': 'REDIS_URL=redis://localhost',
    'config.js':
      "const redis = process.env.REDIS_URL || 'redis://localhost';\nconst db = 'mongodb://127.0.0.1:27018/test';",
  });
  expect(lines(project)).toEqual([
    'api start mongodb --port=27018',
    'redis start redis',
    'api run mocha --exit',
  ]);
});

test('the services and variables of a GitHub workflow stand in for a compose file', () => {
  const project = read({
    ...manifest({ test: 'mocha' }),
    ...API_TEST,
    '.github/workflows/ci.yml': `jobs:
  test:
    services: { pg: { image: postgres, ports: ['5432:5432'], env: { POSTGRES_DB: ci } } }
    steps: [{ run: npm test, env: { DB_HOST: localhost, KEY: '\${{ secrets.KEY }}' } }]`,
  });
  expect(project.calls[0]).toMatchObject({ host: 'pg', env: { POSTGRES_DB: 'ci' } });
  expect(envOf(project)).toEqual({ DB_HOST: 'pg' });
});

test('a pytest suite that expects a running service gets one at its port', () => {
  const project = read({
    'requirements.txt': 'fastapi\npytest-cov==5',
    'app/main.py': 'app = FastAPI()',
    'tests/test_a.py': "import httpx\ndef test_a(): httpx.get('http://localhost:8123/')",
  });
  expect(lines(project)).toEqual([
    'api start python3 -m uvicorn app.main:app --host 0.0.0.0 --port 8123',
    'api run python3 -m pytest tests --no-cov',
  ]);
});

test('a suite without a socket, and an undefined variable of a collection, are noted', () => {
  const inject = { 'a.test.js': "test('a', () => app.inject('/'));" };
  expect(read({ ...manifest({ test: 'jest' }), ...inject }).notes.join()).toContain('without a socket');
  const project = read({
    ...SERVICE,
    'a.postman_collection.json': '{ "info": {}, "item": [{ "request": "{{url}}/a" }] }',
  });
  expect(lines(project)).toEqual(['api start server.js', 'api run newman run a.postman_collection.json']);
  expect(project.notes.join()).toContain('does not define {{url}}');
});

test.each([
  ['newman run ./api.json --global-var url=http://localhost:4000 --folder users', undefined],
  ['newman run api.json --environment=local.json -n 2', 'api.json'],
  ['sh smoke.sh http://localhost:4000', 'smoke.sh'],
])('the script %s keeps its arguments, which determine the port', (script, only) => {
  const scripts = { start: 'node server.js', 'test:staging': 'newman run api.json', test: script };
  const project = read(
    {
      ...SERVICE,
      ...manifest(scripts),
      'api.json': '{ "info": {}, "item": [{ "request": "{{url}}/a" }] }',
      'local.json': '{ "values": [{ "key": "url", "value": "http://localhost:4000" }] }',
      'smoke.sh': 'curl $1',
    },
    only,
  );
  expect(lines(project)).toEqual(['api start server.js', `api run ${script}`]);
  expect(envOf(project).PORT).toBe('4000');
  expect(project.notes.join()).not.toContain('does not define');
});

test('without a compose file, the URLs name the databases; values stay text', () => {
  const example = `DATABASE_URL="postgresql://u:p@localhost/app?schema=public"\nMOTTO=\`it's \\ "ok"\n\``;
  const text = projectTest(read({ ...SERVICE, '.env.example': example }), '.');
  expect(text).toContain(
    "host('postgres').start('postgres', { env: { POSTGRES_USER: 'u', POSTGRES_DB: 'app' } })",
  );
  expect(new Function(`${/const options = [\s\S]*?\n};/.exec(text)![0]} return options.env`)()).toEqual({
    DATABASE_URL: 'postgresql://u:p@postgres:5432/app?schema=public',
    MOTTO: 'it\'s \\ "ok"\n',
    PORT: '3000',
  });
});

test("a workspace's .env is noted, since the test cannot read it", () => {
  const root = directoryWith({
    '.env': 'A=1',
    'api/package.json': '{}',
    'api/a.test.js': API_TEST['test/api/a.test.js'],
  });
  expect(readProject(join(root, 'api'))).toMatchObject({
    envFiles: [],
    notes: expect.arrayContaining([expect.stringContaining('cannot read ../.env')]),
  });
});

test('a package without API tests, a compose file or an example of .env is no project', () => {
  expect(read(SERVICE)).toBeUndefined();
});

test("a suite's mail goes to a server of the test, without TLS", () => {
  const project = read({
    ...manifest({ test: 'mocha' }),
    ...API_TEST,
    '.env.example': 'SMTP_HOST=a.example\nSMTP_PORT=465\nSMTP_SECURE=true',
  });
  expect(envOf(project)).toEqual({ SMTP_HOST: 'mail', SMTP_PORT: '1025', SMTP_SECURE: 'false' });
  expect(projectTest(project, '.')).toContain("host('mail').start('node', '-e', mailServer)");
});

test("the test section of Sequelize's configuration names the database", () => {
  const login = (database: string) => ({
    username: 'ann',
    password: 'pw',
    database,
    host: '127.0.0.1',
    port: 3307,
  });
  const { calls } = read({
    ...manifest({ test: 'mocha' }, 'mysql2'),
    ...API_TEST,
    'config/config.json': JSON.stringify({ development: login('dev'), test: login('shop_test') }),
  });
  expect(calls[0]).toMatchObject({
    host: 'api',
    env: { MYSQL_DATABASE: 'shop_test', MYSQL_USER: 'ann', MYSQL_PASSWORD: 'pw' },
  });
  expect(calls[0]!.words.at(-1)).toBe('--port=3307');
});
