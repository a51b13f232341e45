// Sells seats: POST takes one, GET answers how many are sold. It writes them down before it answers.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const FILE = process.env.SEATS ?? '/run/seats';
const read = () => {
  try {
    return Number(readFileSync(FILE, 'utf8'));
  } catch {
    return 0;
  }
};

createServer((request, response) => {
  if (request.method === 'POST') writeFileSync(FILE, String(read() + 1));
  response.end(String(read()));
}).listen(3000);
