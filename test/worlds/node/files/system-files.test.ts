// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runOnHost } from '../host.ts';
import { project } from '../project.ts';

test('programs find the names of hosts and users, and certificates, and may change these files', () => {
  const folder = project({
    'main.cjs': `
      const { appendFileSync, readFileSync, readdirSync } = require('fs');
      const read = (name) => readFileSync('/etc/' + name, 'utf8');
      console.log(readdirSync('/etc').join());
      appendFileSync('/etc/hosts', '10.0.0.9 other');
      console.log(read('hostname') + read('hosts'));
      console.log(read('passwd').includes('\\nuser:'), read('resolv.conf').split('\\n')[0]);
      console.log(new (require('crypto').X509Certificate)(read('ssl/certs/ca-certificates.crt')).ca);
    `,
  });
  expect(runOnHost(join(folder, 'main.cjs'))).toEqual({
    code: 0,
    stderr: '',
    stdout: `group,hostname,hosts,passwd,resolv.conf,ssl
machine\n127.0.0.1 localhost\n::1 localhost\n10.0.0.1 machine\n10.0.0.9 other
true nameserver 127.0.0.11
true\n`,
  });
});
