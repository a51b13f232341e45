// @module-tag slow
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../../worlds/node/project.ts';
import { momusTest, projectOf, verdictOf, verdictsOfAll } from './run-tests.ts';

keepProjects();

const LOST = `await up('lossy'); await adds(); await read();`;
const cannotTrace = (await whyNoVirtualTime()) !== undefined;

const FAILING = [
  [
    'an eventually that is called just before faults',
    `await up(); await adds();
     await Promise.all([eventually('kept', async () => (await get('/')) === 6), faults({ for: '30 s', kill: ['s'] })]);`,
    /"kept" had not come true/,
  ],
  ['a check in record', `${LOST} await record('audit', null, () => check(counter()));`, /exactly 6/],
  ['a check in always', `${LOST} always('ok', async () => (await check(counter()), true));`, /exactly 6/],
  ['a check in allSettled', `${LOST} await Promise.allSettled([check(counter())]);`, /was caught, but/],
  [
    'a check after one that cannot decide',
    `${LOST} await check(invariant('odd', () => 'maybe'), counter()).catch(() => {});`,
    /exactly 6/,
  ],
  ['a TypeError in record', `await record('read', null, () => undefined.rows);`, /has a bug in record/],
  ['a bad URL in record', `await record('read', null, () => fetch('/path'));`, /has a bug in record/],
  ['a TypeError in always', `always('ok', () => undefined.length > 0); await sleep(500);`, /bug in always/],
  [
    'an assertion after the timeout of record',
    `await record('read', null, async () => { await sleep(200); assert.fail('late'); }, { timeout: 100 });`,
    /assertion failed in record.*late/,
  ],
  [
    'an answer of always that takes too long',
    `always('slow', async () => (await sleep('6 s'), false)); await sleep('7 s');`,
    /"slow" did not hold/,
  ],
  ['forEach(async ...)', `await up(); [1, 2].forEach(async () => assert.equal(await get('/'), 9));`, /equal/],
  ['a timer', `setTimeout(() => assert.fail('late'), 5000);`, /late/],
  ['an error in a timer', `setTimeout(() => { throw new Error('went back'); }, 50);`, /went back/],
  ['a chain that is not returned', `up().then(() => get('/')).then((n) => assert.equal(n, 9));`, /equal/],
  [
    'an assertion that a handler swallows',
    `process.on('uncaughtException', () => {}); setTimeout(() => assert.fail('hidden')); await sleep(50);`,
    /handler swallowed.*hidden/,
  ],
] as const;
const failingVerdict = verdictsOfAll(FAILING.map(([, body]) => body));

test.each(FAILING)('%s fails the test', async (_, body, message) => {
  const { valid, said } = await failingVerdict(body);
  expect(said).toMatch(message);
  expect(valid).toBe(false);
});

const PASSING = [
  [
    'restarts after a power loss',
    `await up(); await host('s').run(async () => (await import('node:fs')).writeFileSync('a', 'b')); await host('s').losePower(); await host('s').restart(); assert.equal(await get('/'), 0);`,
  ],
  [
    'has a client that is killed before its assertion',
    `await up(); let first = true;
     const act = async () => { if (first) { first = false; await get('/hang').catch(() => { null.killed; }); } };
     await Promise.all([clients(1, { for: '2 s', on: 'c' }, act), sleep('1 s').then(() => host('c').kill())]); assert.ok(!first);`,
  ],
  ['only asserts', `await up(); assert.equal(await get('/'), 0);`],
  [
    'only expects a recovery',
    `await up(); await faults({ for: '20 s', kill: ['s'] }); await eventually('up', async () => (await get('/')) === 0);`,
  ],
  ['checks all its operations', `await up(); await adds(); await read(); await check(counter());`],
  ['verifies operations by an invariant', `await up(); await adds(); always('six', (await read()) === 6);`],
  [
    'restarts its server between operations',
    `await up(); await read(); await host('s').restart(); await adds(); await read(); await check(counter());`,
  ],
  [
    'retries an assertion in eventually',
    `let n = 0; await eventually('three', async () => { await record('try', null, () => assert.ok(++n > 3)); return true; }); always('retried', n === 4);`,
  ],
  [
    'leaves an idle connection open',
    `await up(); const socket = (await import('node:net')).connect(80, 's');
     socket.write('GET / HTTP/1.1\\r\\nHost: s\\r\\n\\r\\n'); await new Promise((done) => socket.once('data', done));`,
  ],
] as const;
const passingVerdict = verdictsOfAll(
  PASSING.map(([, body]) => body),
  '--strict',
);

test.each(PASSING)('a test that %s passes in strict mode', async (_, body) => {
  const { code, blindSpots } = await passingVerdict(body);
  expect(blindSpots).toEqual([]);
  expect(code).toBe(0);
});

const UNCHECKED = ['--accept', 'nothing-checked=only errors and exits matter'];

test('a failed connection in record is no bug of the test', async () => {
  const { valid, counts } = await verdictOf(
    `await up(); await read(); await host('s').kill(); await read();`,
    {},
    ...UNCHECKED,
  );
  expect([valid, counts.ok, counts.fail! + counts.info!]).toEqual([true, 1, 1]);
});

test('pending work that finds nothing leaves the history as it was', async () => {
  const body = `await up(); await adds(); await read(); await check(counter());`;
  const [plain, pending] = [await verdictOf(body), await verdictOf(`${body} setTimeout(read, 1000);`)];
  expect(pending.fingerprint).toBe(plain.fingerprint);
  expect(pending.blindSpots).toEqual(['1 operation began after the test had returned']);
});

const parentOf = (start: string) => ({
  'child.mjs': `throw new Error('boom');`,
  'parent.mjs': `import { fork } from 'node:child_process'; import { Worker } from 'node:worker_threads'; ${start}`,
});

test('an uncaught error of a child process is a crash, although its parent ignores it', async () => {
  const { code, said } = await verdictOf(
    `await host('a').run('parent.mjs');`,
    parentOf(`fork('child.mjs');`),
  );
  expect([code, said]).toEqual([1, expect.stringMatching(/a child process crashed on a .*boom/)]);
});

test('the test decides about a command that fails because its child crashed', async () => {
  const files = parentOf(`fork('child.mjs').on('exit', (code) => process.exit(code));`);
  expect((await verdictOf(`await assert.rejects(host('a').run('parent.mjs'));`, files)).code).toBe(0);
});

test('an ordinary error that a worker thread passes to its parent is a blind spot', async () => {
  const files = parentOf(`new Worker('./child.mjs').on('error', () => {});`);
  const { code, blindSpots } = await verdictOf(`await host('a').run('parent.mjs');`, files);
  expect([code, blindSpots]).toEqual([
    2,
    [expect.stringMatching(/on host "a", a worker thread crashed: .*boom/)],
  ]);
});

test.skipIf(cannotTrace)(
  'a crash of a real child that does not import Momus is found in the output',
  async () => {
    const body = `await host('a').run('parent.mjs');`;
    const { code, said } = await verdictOf(body, parentOf(`fork('child.mjs');`), '--world', 'virtual');
    expect([code, said]).toEqual([1, expect.stringMatching(/crashed on a: Error: boom/)]);
  },
);

const WRITER = `import { appendFileSync } from 'node:fs';
setInterval(() => { try { appendFileSync('log', 'x', { flush: true }); } catch (error) { throw eval(process.argv[2]); } }, 100);`;

test.each([
  ['error', 0, /excused, since its disk was failing/],
  ['new RangeError("unrelated")', 1, /unrelated/],
])(
  'after an injected disk error a program that throws %s gives exit code %i',
  async (thrown, wanted, message) => {
    const body = `await host('db').start('writer.mjs', '${thrown}');
    await faults({ for: '5 s', 'disk:kinds=eio,interval=500ms': ['db'] });`;
    const { code, said } = await verdictOf(body, { 'writer.mjs': WRITER }, ...UNCHECKED);
    expect([code, said]).toEqual([wanted, expect.stringMatching(message)]);
  },
);

test.skipIf(cannotTrace)('a real program may exit after an injected disk error', async () => {
  const { code, said } = await verdictOf(
    `
    await host('db').start('sh', '-c', 'while echo x >> log && sync log; do sleep 0.1; done; exit 1');
    await faults({ for: '3 s', 'disk:kinds=eio,interval=500ms': ['db'] });`,
    {},
    ...UNCHECKED,
  );
  expect([code, said]).toEqual([0, expect.stringContaining('disk/eio')]);
});

test.skipIf(cannotTrace)('a disk error does not excuse an abort long afterwards', async () => {
  const { code, said } = await verdictOf(`
    await host('db').start('sh', '-c', 'while echo x >> log && sync log; do sleep 0.1; done; sleep 20; kill -ABRT $$');
    await faults({ for: '3 s', 'disk:kinds=eio,interval=500ms': ['db'] });
    await sleep('30 s');`);
  expect([code, said]).toEqual([1, expect.stringContaining('db crashed once')]);
});

test.skipIf(cannotTrace)(
  'the crash of a traced child process fails a test, unless mayEnd permits it',
  async () => {
    const body = `async () => { await host('a').run('sh', '-c', 'sh -c "kill -SEGV \\\\$\\\\$"; true'); }`;
    const folder = projectOf(`
    test('crashes', ${body});
    test('permitted', { mayEnd: [{ says: /SIGSEGV/, because: 'it probes' }] }, ${body});
    test('misused', { mayEnd: [/SIGSEGV/] }, ${body});`);
    const run = (name: string) => momusTest(folder, '--test', name, '--no-report');
    expect(await run('crashes')).toMatchObject({ code: 1, out: expect.stringContaining('mayEnd: [{ says') });
    expect(await run('permitted')).toMatchObject({
      code: 0,
      out: expect.stringContaining('since it probes'),
    });
    expect(await run('misused')).toMatchObject({ code: 64 });
  },
);

test('mayEnd permits the matching uncaught error of a simulated child process, and no other', async () => {
  const body = `async () => { await host('a').run('parent.mjs'); }`;
  const folder = projectOf(
    `test('matching', { mayEnd: [{ says: /lock lost/, because: 'it gives up' }] }, ${body});
     test('other', { mayEnd: [{ says: /disk full/, because: 'it gives up' }] }, ${body});`,
    { ...parentOf(`fork('child.mjs');`), 'child.mjs': `throw new Error('lock lost');` },
  );
  const run = (name: string) => momusTest(folder, '--test', name, '--world', 'sim', '--no-report');
  expect(await run('matching')).toMatchObject({ code: 0, out: expect.stringContaining('since it gives up') });
  expect(await run('other')).toMatchObject({ code: 1, out: expect.stringContaining('lock lost') });
});

test('a child that dies of an API that the simulator lacks makes the run unknown', async () => {
  const files = {
    ...parentOf(`fork('child.mjs');`),
    'child.mjs': `(await import('node:inspector')).open();`,
  };
  const { code, said } = await verdictOf(`await host('a').run('parent.mjs');`, files, '--world', 'sim');
  expect([code, said]).toEqual([2, expect.stringContaining("can't be used in a simulation")]);
});
