const ownerOf = (shard) => (shard % 3) + 1;

/**
 * The ways in which a store gets stuck. `stuck` selects the requests that fail, and `refuses` the requests that a healthy store
 * rejects too. A request has `isUpdate`, the number of its `node`, and its `shard`, which follows from its key or else its value.
 */
export const WAYS = {
  everything: { stuck: () => true },
  'everything hangs': { stuck: () => true, hangs: true },
  updates: { stuck: ({ isUpdate }) => isUpdate },
  reads: { stuck: ({ isUpdate }) => !isUpdate },
  'one node': { stuck: ({ node }) => node === 2 },
  'updates on two nodes': { stuck: ({ isUpdate, node }) => isUpdate && node > 1 },
  'updates hang on one node': { stuck: ({ isUpdate, node }) => isUpdate && node === 3, hangs: true },
  'updates of one key': { stuck: ({ isUpdate, shard }) => isUpdate && shard === 1 },
  'reads of one key': { stuck: ({ isUpdate, shard }) => !isUpdate && shard === 2 },
  'one key of many hangs': { stuck: ({ shard }) => shard === 11, keys: 20, hangs: true },
  'one key on one node': { stuck: ({ node, shard }) => node === 1 && shard === 0 },
  'some values': { stuck: ({ isUpdate, shard }) => isUpdate && shard % 5 === 0, keys: 0 },
  'some unique values hang': {
    stuck: ({ isUpdate, shard }) => isUpdate && shard % 5 === 0,
    keys: 0,
    hangs: true,
    rejectsDuplicates: true,
  },
  'the leader': {
    stuck: ({ isUpdate }) => isUpdate,
    refuses: ({ isUpdate, node }) => isUpdate && node !== 1,
  },
  'the owner of a shard': {
    stuck: ({ isUpdate, shard }) => isUpdate && shard === 2,
    refuses: ({ node, shard }) => node !== ownerOf(shard),
  },
  'a follower is not ready': {
    stuck: () => false,
    refuses: ({ node }) => node !== 1,
    unready: 3,
  },
  'a join': { stuck: () => false, blocksJoins: true },
};
