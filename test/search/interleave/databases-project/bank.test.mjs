// The tests send no read, and every response is empty, so only the database shows a wrong result.
import assert from 'node:assert/strict';
import { test } from 'momus/test';

const PROGRAMS = {
  'Node.js': ['bank.mjs'],
  Python: ['/usr/bin/python3', 'bank.py'],
  PHP: ['php', '-S', '0.0.0.0:80', 'bank.php'],
};

const ACCOUNTS = { MYSQL_DATABASE: 'bank', MYSQL_USER: 'app', MYSQL_PASSWORD: 'secret' };

/** The kind of each database, and the arguments that start its server. */
const DATABASES = {
  PostgreSQL: ['postgres', 'postgres'],
  MariaDB: ['mysql', 'mariadb', { env: ACCOUNTS }],
  MySQL: ['mysql', 'mysql', { env: ACCOUNTS }],
  SQLite: ['sqlite'],
  Redis: ['redis', 'redis', '--hz', '1'],
  Valkey: ['redis', 'valkey-server', '--protected-mode', 'no'],
  MongoDB: ['mongodb', 'mongodb'],
};

/** Nothing repairs the findings of the broken version, so its trials need not wait for that. */
const OPTIONS = { broken: { recoveryTime: '2 s' }, fixed: {} };

for (const [database, [kind, ...server]] of Object.entries(DATABASES))
  for (const [language, program] of Object.entries(PROGRAMS))
    for (const version of ['broken', 'fixed'])
      test(`${database} from ${language}, ${version}`, OPTIONS[version], async ({ host }) => {
        if (server.length > 0) await host('db').start(...server);
        const env = { KIND: kind, VERSION: version, PHP_CLI_SERVER_WORKERS: '2' };
        if (language === 'PHP') await host('bank').run('php', 'bank.php', { env });
        await host('bank').start(...program, { env });
        for (const path of ['/users', '/transfers'])
          assert.equal((await fetch(`http://bank${path}`, { method: 'POST' })).status, 204);
      });
