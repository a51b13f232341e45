const REJECTIONS =
  /node is not the leader|timed out enqueuing|leadership transfer in progress|at least one voter/;
const ERASE = 'cd "$0" && rm -rf raft.db snapshots && echo "$1" > joined && sync joined .';

async function change(path, node, { via, signal }) {
  const send = async (address) =>
    (
      await fetch(`http://${address}:8080/${path}`, {
        method: 'POST',
        body: JSON.stringify(node.address),
        signal,
      })
    ).json();
  let reply = await send(via.address);
  if (reply.error === 'node is not the leader' && reply.leader) reply = await send(reply.leader);
  if (reply.error && !REJECTIONS.test(reply.error)) throw new Error(reply.error);
  return reply;
}

export const members = {
  overlapping: true,
  leave: async (node, step) => (await change('remove', node, step)).error ?? true,
  async join(node, step) {
    const { error, value: index } = await change('add', node, step);
    if (error) return error;
    await step.cluster.run(node.id, ['sh', '-c', ERASE, node.data, String(index)]);
    return true;
  },
};
