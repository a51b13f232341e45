import { createServer } from 'node:http';

let requests = 0;
createServer((_, response) => response.end(String(++requests))).listen(80);
