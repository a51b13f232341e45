// @module-tag slow
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { curlOf } from '../../../src/report/html/trial/curl.ts';

describe('a curl command', () => {
  const request = (target: string, headers: Record<string, string>, body: string) => ({
    ...{ address: '10.0.0.2', port: 80, line: `POST ${target} HTTP/1.1` },
    headers: Object.entries({ host: 'api', 'content-length': '9', ...headers }),
    body: Buffer.from(body).toString('latin1'),
  });

  test("passes the user's text to curl unchanged", () => {
    const body = '@file \'a\' "b" $(echo c) `echo d` \\ é\n!x';
    const command = curlOf(request('/a?b[]=$HOME&c', { 'x-note': "it's; echo", 'x-empty': '' }, body));
    const output = execFileSync('bash', ['-c', `curl() { printf '%s\\0' "$@"; }\n${command}`], {
      encoding: 'utf8',
    });
    expect(output.split('\0')).toEqual([
      ...['--globoff', '-X', 'POST', 'http://api/a?b[]=$HOME&c'],
      ...['-H', "x-note: it's; echo", '-H', 'x-empty;', '--data-raw', body, ''],
    ]);
  });

  test('has no credentials', () => {
    const headers = { Authorization: 'Bearer CANARY', cookie: 'sid=CANARY; b=CANARY' };
    for (const body of ['{"name":"ann","newPassword":"CAN\\"CANARY"}', 'name=ann&password=CANARY']) {
      const command = curlOf(request('/a?access_token=CANARY', headers, body));
      expect(command).toMatch(/Bearer <redacted>.*ann/s);
      expect(command).not.toContain('CANARY');
    }
  });
});
