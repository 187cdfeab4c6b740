import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { clientRows } from '../../../proto/shared/diagnosis/client-causes.ts';
import { nodeRows } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { queueRows } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { readEnvironmentFile } from './read-unit.ts';

const {
  global,
  rule_files: rules,
  scrape_configs: jobs,
} = parse(readFileSync('deploy/prometheus.yaml', 'utf8'));

test('Prometheus reads the nodes of the example, under the name that rules and dashboard ask for, and finds what it needs', () => {
  const [
    { job_name: job, scheme, tls_config: tls, static_configs: hosts, metrics_path: path },
    ...none
  ] = jobs;
  assert.equal([none, scheme, path], [[], 'https', undefined]);
  assert.equal(rules, ['alerts.yaml']);
  assert.ok(existsSync(join('deploy', rules[0])));
  assert.is(join('deploy', tls.ca_file), 'certs/ca.pem', 'where the guide lets them be made');
  const { CHASQUI_NODE_LISTEN: listen } = readEnvironmentFile(
    readFileSync('deploy/chasqui.env', 'utf8'),
  );
  assert.is(`${scheme}://${hosts[0].targets[0]}`, listen);
  for (const file of ['alerts.yaml', 'grafana.json']) {
    const named = [...readFileSync(join('deploy', file), 'utf8').matchAll(/job=\\?"([^"\\]*)/g)];
    assert.ok(named.length > 0, file);
    for (const [, name] of named) {
      assert.is(name, job, file);
    }
  }
});

test('alert rules are evaluated as often as the nodes are read', () => {
  assert.is(global.evaluation_interval, global.scrape_interval);
});

test('every alert rule has the severity critical or warning', () => {
  const { groups } = parse(readFileSync('deploy/alerts.yaml', 'utf8'));
  for (const { alert, labels } of groups[0].rules) {
    assert.ok(['critical', 'warning'].includes(labels?.severity), alert);
  }
});

test('each alert names its rows or says why it has none, and only rows that may be normal have no alert', () => {
  const { groups } = parse(readFileSync('deploy/alerts.yaml', 'utf8'));
  const named = new Set<string>();
  for (const { alert, expr, annotations } of groups[0].rules) {
    const causes = /^none, because \w/.test(annotations.causes)
      ? []
      : annotations.causes.split(' ');
    const selected = /cause=~?"([^"]+)"/.exec(expr)?.[1]?.split('|');
    assert.equal(selected ?? causes, causes, alert);
    for (const cause of causes) {
      named.add(cause);
    }
  }

  const rows = [...queueRows, ...nodeRows, ...clientRows].map(({ cause }) => cause);
  const normal = ['keeping_up', 'postponed', 'keep_alive_missed'];
  const alarming = new Set(rows.filter((cause) => !normal.includes(cause)));
  assert.equal([...named].sort(), [...alarming].sort());
});

test.run();
