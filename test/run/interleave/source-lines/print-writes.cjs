// Prints the tag in each write. It is loaded before the tracker, so that it is on none of the stacks.
const { writeSync } = require('node:fs');
const { Socket } = require('node:net');

const write = Socket.prototype._writeGeneric;
Socket.prototype._writeGeneric = function (isVector, data, ...rest) {
  const text = isVector ? data.map(({ chunk }) => chunk).join('') : String(data);
  writeSync(2, `sending ${/[a-z]+@\d+/.exec(text) ?? ''}\n`);
  return write.call(this, isVector, data, ...rest);
};
