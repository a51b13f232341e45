// Preloaded into the command of any release. It prints each trial that the command sends to a worker, once the worker has its next task.
import { subscribe } from 'node:diagnostics_channel';

subscribe('child_process', ({ process: child }) => {
  let previous;
  child.once('spawn', () => {
    const send = child.send?.bind(child);
    if (send === undefined) return;
    child.send = (request, ...rest) => {
      if (previous !== undefined) process.stderr.write(`trial ${JSON.stringify(previous)}\n`);
      previous = request.task?.interleaving?.trial;
      return send(request, ...rest);
    };
  });
});
