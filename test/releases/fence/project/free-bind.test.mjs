import { test } from 'momus/test';

const SERVER = 'socket my $s, 2, 2, 0; setsockopt($s, 0, 15, 1) or die "refused"; sleep';

test('free bind', async ({ host, record }) => {
  await record('start', null, () => host('box').start('perl', '-e', SERVER));
});
