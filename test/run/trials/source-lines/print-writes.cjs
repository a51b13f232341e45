// Logs the tag in each write. It is loaded before the tracker, so that it is on none of the stacks.
const { appendFileSync } = require('node:fs');
const { Socket } = require('node:net');

const write = Socket.prototype._writeGeneric;
Socket.prototype._writeGeneric = function (isVector, data, ...rest) {
  const text = isVector ? data.map(({ chunk }) => chunk).join('') : String(data);
  appendFileSync(process.env.LOG, `sending ${/[a-z]+@\d+/.exec(text) ?? ''}\n`);
  return write.call(this, isVector, data, ...rest);
};
