import { test } from 'momus/test';

const SCRIPT =
  'echo compose; id; cat /etc/hosts; ls -lan /data /kept /etc/image; stat -c "%a %u %Y" /data/* /probe; ls -U /data; /probe';
const COMMANDS = { go: ['./go-probe'], jvm: ['java', 'Probe'], compose: ['bash', '-c', SCRIPT] };

for (const [kind, command] of Object.entries(COMMANDS))
  test(kind, async ({ compose, host, record }) => {
    if (kind === 'compose') await compose('compose.yaml');
    await record(kind, null, async () => (await host('box').run(...command)).stdout);
    throw new Error('a failure to replay');
  });
