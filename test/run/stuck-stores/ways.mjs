const ownerOf = (shard) => (shard % 3) + 1;

/**
 * The ways in which a store gets stuck. `stuck` selects the requests that fail, and `refuses` the requests that a healthy store
 * rejects too. A request has `isUpdate`, the number of its `node`, and its `shard`, which follows from its key or else its value.
 */
export const WAYS = {
  'everything hangs': { stuck: () => true, hangs: true },
  'updates hang on one node': { stuck: ({ isUpdate, node }) => isUpdate && node === 3, hangs: true },
  'reads of one key': { stuck: ({ isUpdate, shard }) => !isUpdate && shard === 2 },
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
