import { expect, test } from 'vitest';
import { nodeNames, resolveSpec } from '../../src/core/spec/resolve.ts';
import { collectSentMessages, type Sent } from '../../src/core/world/happening.ts';
import { summarizeVerdicts } from '../../src/report/record/judged.ts';
import { diagramOf } from '../../src/report/space-time/diagram.ts';
import { sceneOfProof } from '../../src/report/space-time/scene.ts';
import { timeAxis } from '../../src/report/space-time/time-axis.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';
import { parseXml } from './xml.ts';

async function observe(bugs: readonly string[], seed: number) {
  const resolved = resolveSpec(
    { system: 'raft', bugs: [...bugs], nodes: 3, concurrency: 3, rate: 20, seed },
    registry,
  );
  const messages: Sent[] = [];
  const silent = await runSpec(resolved);
  const { outcome, history } = await runSpec(resolved, { onHappening: collectSentMessages(messages) });
  expect(outcome.fingerprint, 'listening changes nothing').toBe(silent.outcome.fingerprint);
  const judged = summarizeVerdicts(outcome.verdicts, history);
  return { outcome, judged, observed: { history, messages, nodes: nodeNames(3) } };
}

test('the diagram of a violation shows who took part, the messages of that time, and the faults', async () => {
  const { outcome, judged, observed } = await observe(['stale-leader-read'], 2);
  expect(outcome.valid).toBe(false);
  const svg = diagramOf(outcome.spec, judged, observed);
  expect(svg).toContain('raft with stale-leader-read, seed 2: stale-read');
  for (const lane of ['process 1', 'n1', 'n2', 'n3']) expect(svg).toContain(`>${lane}</text>`);
  expect(svg).toContain('network/cut n1 n3 | n2');
  expect(svg).toMatch(/marker-end="url\(#m\)"><title>n\d to n\d: \{/);
  expect(svg, 'a message that the cut swallowed').toContain('stroke-dasharray');
});

test('names are text in a diagram, and have room', async () => {
  const { outcome, judged, observed } = await observe(['stale-leader-read'], 2);
  const evil = `</text><script>\u001b[31m\u202e${'n'.repeat(1_000)}`;
  const { svg, title, text } = namesIn(diagramOf({ ...outcome.spec, bugs: [evil] }, judged, observed));
  expect(svg).toBe('svg');
  expect(title).toContain('</text><script>\\u001b[31m\\u202ennn');
  expect(text!.length).toBeLessThan(150);
});

/** Read as XML, which a picture must be. */
function namesIn(diagram: string) {
  const { name: svg, children } = parseXml(diagram);
  const textIn = (wanted: string) => children.find(({ name }) => name === wanted)?.text;
  return { svg, title: textIn('title'), text: textIn('text') };
}

test('the diagram of a valid run shows its first operations', async () => {
  const { outcome, judged, observed } = await observe([], 1);
  expect(outcome.valid).toBe(true);
  const svg = diagramOf(outcome.spec, judged, observed);
  expect(svg.match(/<rect [^>]*rx="3"/g)).toHaveLength(6);
});

test('on the axis time never goes back, and what happens stays inside', async () => {
  const { judged, observed } = await observe(['stale-leader-read'], 2);
  const scene = sceneOfProof(judged.findings[0]!, observed);
  const x = timeAxis(scene, 0, 1000);
  expect([x(scene.begin), x(scene.end)]).toEqual([0, 1000]);
  const places = scene.messages.map(({ time }) => x(time));
  expect(places).toEqual([...places].sort((a, b) => a - b));
});
