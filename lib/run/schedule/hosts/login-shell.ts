import type { Shell } from '../../../host/session.ts';
import type { Probe } from '../../../model/fact.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';

/**
 * The shell for a step in which some tasks have `become: false`. Scripts of the login user run in that user's own shell, which
 * has the environment of the login, such as a forwarded SSH agent. Handler markers and rollback records belong to the play's
 * user, so they are written in the play's shell.
 */
export function withLoginShell(play: Shell, login: Shell, user: string): Shell {
  const isLogin = ({ as }: Pick<Probe, 'as'>) => as === user;
  const direct = (probe: Probe): Probe => (isLogin(probe) ? { ...probe, as: undefined } : probe);
  return {
    loginUser: user,
    probeSeconds: play.probeSeconds,
    download: (...given) => play.download(...given),
    outdate: () => play.outdate(),
    poll: (probe, options) => (isLogin(probe) ? login : play).poll(direct(probe), options),
    async ask(probes, options) {
      const [own, others] = [probes.filter(isLogin), probes.filter((probe) => !isLogin(probe))];
      const answers = (
        await Promise.all([login.ask(own.map(direct), options), play.ask(others, options)])
      ).flat();
      const asked = [...own, ...others];
      return probes.map((probe) => answers[asked.indexOf(probe)]);
    },
    async apply(options, probes) {
      // The probes of the other shell get no answer, so the engine asks again.
      const asked = probes.filter((probe) => isLogin(probe) === isLogin(options));
      const applied = await (isLogin(options)
        ? applyAsLogin(options, asked.map(direct))
        : play.apply(options, asked));
      return { ...applied, answers: probes.map((probe) => applied.answers[asked.indexOf(probe)]) };
    },
  };

  async function applyAsLogin(...[options, probes]: Parameters<Shell['apply']>): ReturnType<Shell['apply']> {
    const { as: _, before, recording, ...change } = options;
    const inPlayShell = (record: Script | undefined, script?: Script) =>
      play.apply(
        {
          title: options.title,
          apply: { script: lines(sh`:`, script) },
          recording: record && { before: record, functions: recording?.functions },
        },
        [],
      );
    if (before || recording) {
      const prepared = await inPlayShell(recording?.before, before);
      if (typeof prepared.reply !== 'object' || prepared.reply.code !== 0) return prepared;
    }
    const applied = await login.apply(change, probes);
    if (recording?.after) await inPlayShell(recording.after);
    return applied;
  }
}
