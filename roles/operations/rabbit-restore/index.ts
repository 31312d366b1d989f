import { defineOperation, PlayError, step } from '../../../lib/index.ts';
import { clusterOf } from '../../domain/rabbitmq/cluster-step.ts';
import { definedEntities, definitions } from '../../domain/rabbitmq/entities/definitions.ts';
import { askEntities, entityTask } from '../../domain/rabbitmq/entities/entity.ts';
import { completeCluster } from '../../domain/rabbitmq/gates/one-cluster.ts';
import { BEFORE_RESTORE, definitionsFirst } from '../../domain/rabbitmq/tasks/definitions-saved.ts';
import { compare, describe, otherCluster } from './lost.ts';
import { params } from './params.ts';
import { allFiles, askSaved, chooseFile, readSaved } from './saved.ts';

/** Puts back virtual hosts, users, permissions, policies, queues and so on from saved definitions. */
export const rabbitRestore = defineOperation({
  name: 'rabbit-restore',
  description: 'Puts back what is missing in the cluster, from definitions that were saved before a change.',
  params,
  gates: () => completeCluster,
  steps: ({ file, changed, other_cluster }) => [
    step('restore the definitions', async (context) => {
      const { hosts, playHosts, query, report } = context;
      const [cluster, saved] = await Promise.all([
        clusterOf(context, hosts),
        query(playHosts, askSaved(file)),
      ]);
      if (cluster === undefined) throw noneRuns();
      const acting = cluster.host.name;
      const { host, path } = chooseFile(saved, file);
      const document = (await query([{ name: host }], readSaved(path))).get(host);
      if (document === undefined) return;
      const entities = definedEntities(document);
      const held = askEntities(entities);
      const state = (await query([{ name: acting }], held)).get(acting);
      if (state === undefined) return;
      const other = otherCluster(document, state);
      if (other !== undefined && !other_cluster) throw foreign(path, other, allFiles(saved));
      const lost = compare(entities, state);
      report({
        title: `definitions in ${path} on ${host}`,
        text: describe(lost, changed),
        data: {
          path,
          host,
          missing: lost.missing.map(({ title }) => title),
          different: lost.different.map(({ title }) => title),
        },
      });
      const restored = [...lost.missing, ...(changed ? lost.different : [])];
      // The broker imports all of them together, in the right order.
      const entity = definitions(path, restored);
      if (restored.length === 0) return;
      // Other values, such as passwords, are lost.
      const replaces = changed && lost.different.length > 0;
      const tasks = [
        ...(replaces ? definitionsFirst(context, [acting], BEFORE_RESTORE) : []),
        entityTask({ entity, held: () => held }),
      ];
      return ({ name }) => (name === acting ? tasks : []);
    }),
  ],
});

function noneRuns(): PlayError {
  return new PlayError({
    kind: 'failed',
    what: 'no member of the cluster runs, so nothing can be restored',
    next: 'ts-play playbooks/start-cluster.ts -i INVENTORY',
  });
}

function foreign(path: string, why: string, all: readonly string[]): PlayError {
  const others = all.filter((each) => each !== path);
  return new PlayError({
    kind: 'failed',
    what: `${path} has the definitions of another cluster`,
    why,
    next: `accept it with --other-cluster${others.length > 0 ? `, or choose another file with --file: ${others.join(', ')}` : ''}`,
  });
}
