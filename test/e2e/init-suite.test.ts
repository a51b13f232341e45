// @module-tag slow
// @module-tag e2e
// @module-tag nightly
// Downloads each test runner.
import { expect, test } from 'vitest';
import { POSTGRES, TRACING } from '../suite/requirements.ts';
import { pinned, projects } from './project.ts';

const { installed } = projects();

/** A service that sends a mail for each new user, and can register a name twice. */
const FILES = {
  '.env.example':
    'DATABASE_URL=postgres://ann@localhost:5433/shop\nSMTP_HOST=smtp.example.com\nSMTP_PORT=465\n',
  '.env': 'SENDER=shop@example.com\n',
  'schema.sql': 'CREATE TABLE users (name text);',
  'compose.yaml': `services:
  db:
    image: postgres
    ports: ['5433:5432']
    environment: { POSTGRES_USER: ann, POSTGRES_DB: shop }
    volumes: ['./schema.sql:/docker-entrypoint-initdb.d/schema.sql']`,
  'app.cjs': `const { DATABASE_URL, SMTP_HOST, SMTP_PORT, SENDER } = process.env;
const pool = new (require('pg').Pool)({ connectionString: DATABASE_URL });
const mail = require('nodemailer').createTransport({ host: SMTP_HOST, port: SMTP_PORT, auth: { user: 'a', pass: 'b' } });
module.exports = require('node:http').createServer(async (_, response) => {
  if ((await pool.query('SELECT FROM users')).rowCount > 0) return response.writeHead(409).end();
  await pool.query("INSERT INTO users VALUES ('bob')");
  await mail.sendMail({ from: SENDER.trim(), to: 'bob@example.com', text: 'welcome' });
  response.writeHead(201).end();
});`,
};

const TEST = "it('registers', () => request(app).post('/users').expect(201));";
const COMMONJS = `const request = require('supertest');\nconst app = require('./app.cjs');\n${TEST}`;

async function findsRace(script: string, packages: readonly string[], file: string, source: string) {
  const project = installed();
  for (const [name, text] of Object.entries({ ...FILES, [file]: source })) project.write(name, text);
  await project.install(
    '--ignore-scripts',
    pinned('pg'),
    pinned('nodemailer'),
    'supertest@7.3.2',
    ...packages,
  );
  await project.run(['npm', 'pkg', 'set', `scripts.test=${script}`]);
  await project.momus('init');
  return project.violation('test suite.momus.mjs --interleave=1 --seed 1 --no-report', 'race');
}

test.runIf(TRACING.isMet() && POSTGRES.isMet()).each([
  ['jest', ['jest@29.7.0'], 'a.test.js', COMMONJS],
  [
    'vitest',
    [pinned('vitest')],
    'a.test.mjs',
    `import { it } from 'vitest';\nimport request from 'supertest';\nimport app from './app.cjs';\n${TEST}`,
  ],
])(
  'the test that `momus init` writes finds a race in a suite of %s',
  async (script, packages, file, source) => {
    expect(await findsRace(script, packages, file, source)).toContain('POST /users twice');
  },
);
