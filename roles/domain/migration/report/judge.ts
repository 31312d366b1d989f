import { judgeClients } from './clients.ts';
import { judgeCluster } from './cluster.ts';
import {
  idOf,
  type Judgement,
  named,
  type Remark,
  type Subject,
  type Target,
  type Verdict,
} from './model.ts';
import { pausesOf } from './pause.ts';
import { type Policies, rewritePolicies } from './policies.ts';
import {
  expiryRemarks,
  overflowBlocker,
  planQueue,
  queueRemarks,
  rejectsToDlx,
  whyClassic,
} from './queues.ts';
import type { Survey, SurveyedQueue } from './survey.ts';

/** Decides what a migration does with each queue, policy and virtual host, and what each queue and client will notice. */
export function judge(survey: Survey, target: Target): Judgement {
  const moves = (vhost: string) => target.vhosts?.includes(vhost) ?? true;
  const policies = rewritePolicies(survey, target, 'policy');
  const operatorPolicies = rewritePolicies(survey, target, 'operator');
  const after: Policies = {
    version: target.version,
    policies: [...policies.final, ...(target.policies ?? [])],
    operatorPolicies: operatorPolicies.final,
    surveyed: [...survey.policies, ...survey.operatorPolicies],
  };
  const all = survey.queues.map((queue) => ({
    kind: 'queue' as const,
    vhost: queue.vhost,
    name: queue.name,
    queue,
  }));
  const kept = new Set(target.classic.flatMap((name) => named(all, name)).map(({ queue }) => queue));
  const wouldConvert = (queue: SurveyedQueue) =>
    queue.type === 'classic' && whyClassic(queue) === undefined && !kept.has(queue);
  const queues = survey.queues
    .filter(({ vhost }) => moves(vhost))
    .sort((a, b) => a.vhost.localeCompare(b.vhost) || a.name.localeCompare(b.name))
    .map((queue) => planQueue(queue, wouldConvert(queue) && !rejectsToDlx(queue), target));
  const pauses = pausesOf(queues, target);
  const pauseOf = (name: string) => pauses.find(({ vhost = name }) => vhost === name)?.seconds ?? 0;
  const subjects: readonly Judged[] = [
    ...judgeCluster(survey, queues, target, after),
    ...queues.map((planned) => {
      const { queue, converts } = planned;
      return {
        kind: 'queue' as const,
        vhost: queue.vhost,
        name: queue.name,
        remarks: [
          ...(wouldConvert(queue) && !converts ? [overflowBlocker] : []),
          ...queueRemarks(planned, survey, target, after),
          ...expiryRemarks(planned, pauseOf(queue.vhost)),
        ],
      };
    }),
    ...judgeClients(
      survey.clients.filter(({ vhost }) => moves(vhost)),
      queues,
      target,
    ),
  ];
  const blocked = subjects.filter(({ remarks }) => remarks.some(({ blocks }) => blocks));
  const accepted = new Set(target.accept.flatMap((name) => named(blocked, name)));
  const staying = queues.filter(({ queue, converts }) => !converts && isDeclaredByDefault(queue));
  return {
    verdicts: subjects.map((subject) => verdictOf(subject, accepted.has(subject))),
    queues,
    policies,
    operatorPolicies,
    defaultTypes: survey.vhosts
      .filter(({ name }) => moves(name))
      .map(({ name }) => ({
        vhost: name,
        type: staying.some(({ queue }) => queue.vhost === name) ? 'classic' : 'quorum',
      })),
    pauses,
    unusedAccept: target.accept.filter((name) => named(blocked, name).length === 0),
    unusedClassic: target.classic.filter((name) => named(all, name).length === 0),
  };
}

type Judged = Subject & { readonly remarks: readonly Remark[] };

/** Whether a declaration of this classic queue without a type gets the default type of its virtual host. */
function isDeclaredByDefault({ type, durable, exclusive, autoDelete, name }: SurveyedQueue): boolean {
  return type === 'classic' && durable && !exclusive && !autoDelete && !name.startsWith('amq.');
}

function verdictOf(subject: Judged, accepted: boolean): Verdict {
  const verdict = (outcome: Verdict['outcome']) => ({ ...subject, id: idOf(subject), accepted, outcome });
  if (!accepted && subject.remarks.some(({ blocks }) => blocks)) return verdict('blocks');
  if (subject.remarks.some(({ rule }) => rule === 'classic')) return verdict('stays classic');
  return verdict(subject.remarks.length > 0 ? 'moves with a difference' : 'moves as it is');
}
