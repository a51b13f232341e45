import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { host, sleep } from 'momus/test';

const NODES = ['a', 'b', 'c'];
const LOAD = 'mnesia:wait_for_tables([kv], 20000)';

function evaluate(node, expression) {
  const socket = connect(8080, node);
  socket.write(`${expression}.\n`);
  return text(socket);
}

async function run(nodes, expression) {
  for (const node of nodes) assert.match(await evaluate(node, expression), /^(ok|\{atomic,ok\})$/);
}

async function restart(nodes) {
  for (const node of nodes) await host(node).restart();
  await sleep('1 s');
  await run(nodes, 'mnesia:start()');
}

/** Commits a record while one node is down, and then kills and restarts all nodes. Node a has the smallest name. */
export async function crashWithStaleNode({ stale }) {
  for (const node of NODES) await host(node).start('escript', 'node.escript', host(node).address);
  await sleep('1 s');
  const names = NODES.map((node) => `'db@${host(node).address}'`);
  await run(['a'], `mnesia:create_schema([${names}])`);
  await run(NODES, 'mnesia:start()');
  await run(['a'], `mnesia:create_table(kv, [{disc_copies, [${names}]}, {majority, true}])`);
  await run(NODES, 'mnesia:sync_log()');

  await host(stale).kill();
  await sleep('1 s');
  const majority = NODES.filter((node) => node !== stale);
  await run([majority[0]], 'mnesia:sync_transaction(fun mnesia:write/1, [{kv, key, 42}])');
  await run(majority, 'mnesia:sync_log()');

  await Promise.all(majority.map((node) => host(node).kill()));
  await restart(NODES);
  await run(NODES, LOAD);
  for (const node of NODES) {
    const records = await evaluate(node, 'mnesia:dirty_read(kv, key)');
    assert.ok(records === '[{kv,key,42}]', `the committed record is missing: ${node} has ${records}`);
  }
}
