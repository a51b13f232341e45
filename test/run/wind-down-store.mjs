// A set whose contents are modelled in this module. After two seconds, the first servers crash at every start, stay unready,
// or crash once and then reject writes.
const SERVER = `
  const fs = require('node:fs');
  const { MARKER, FATE } = process.env;
  const crash = () => { console.error('panic: the log has a gap'); process.exit(1); };
  const isRestart = fs.existsSync(MARKER);
  fs.writeFileSync(MARKER, '');
  if (FATE === 'crash') isRestart ? crash() : setTimeout(crash, 2000);
  if (FATE === 'read-only' && !isRestart) setTimeout(crash, 2000);
  require('node:http').createServer((_, response) => response.writeHead(isRestart && FATE === 'unready' ? 503 : 200).end()).listen(8080);`;
const isUp = ({ address }) =>
  fetch(`http://${address}:8080/`).then(
    ({ ok }) => ok,
    () => false,
  );

export const system = {
  name: 'wind-down-store',
  about: 'a set whose servers break',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  parameters: {
    broken: { type: 'integer', default: 1, min: 0, max: 3, about: 'how many servers break' },
    fate: {
      type: 'choice',
      of: ['crash', 'unready', 'read-only'],
      default: 'crash',
      about: 'how they break',
    },
    loses: { type: 'boolean', default: false, about: 'whether healing loses an element' },
  },
  deploy({ parameters: { broken, fate, loses } }) {
    const elements = [];
    return {
      nodes: { default: 3, min: 1, max: 3 },
      startsWithin: 5e9,
      processes: ({ data, number }) => [
        {
          name: 'server',
          command: ['node', '-e', SERVER],
          env: { MARKER: `${data}/started`, FATE: number <= broken ? fate : '' },
        },
      ],
      ready: isUp,
      // This step never ends, as if it waited for the crashed node.
      ...(loses && { recover: () => new Promise(() => elements.shift()) }),
      newClient({ nodes }) {
        let node;
        return {
          async open(id) {
            node = nodes.find((other) => other.id === id);
          },
          async invoke({ f, value }) {
            if (!(await isUp(node))) return { type: 'fail', error: 'down' };
            if (f === 'add' && fate === 'read-only' && elements.length >= 15)
              return { type: 'fail', error: 'read-only' };
            if (f === 'add') elements.push(value);
            return { type: 'ok', value: f === 'add' ? value : [...elements] };
          },
          async close() {},
        };
      },
    };
  },
};
