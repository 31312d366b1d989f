// What 77a4931f does with each guard at strict level 4, on a host where the command has not run yet.
import assert from 'node:assert/strict';
import { command, type Script, sh } from '../../lib/index.ts';
import { eachWorld } from '../undo/world.ts';

const FILES = `printf '#!/bin/sh\\necho cannot connect >&2; exit 2' >down
printf '#!/bin/sh\\necho notice >&2; echo 1' >noisy
printf '#!/bin/sh\\nexit 3' >quiet3
chmod +x down noisy quiet3; echo x >noexec; echo on >have; echo A=1 >have.env`;

const RUNS = [
  sh`cd /zz-missing && test -e x; test -e made`,
  sh`cd made.d && test -e ok`,
  sh`grep -q on < made`,
  sh`. ./made.env && test -n "$A"`,
  sh`test -e made && . ./made.env`,
  sh`[[ -e made ]]`,
  sh`[[ -e made ]] 2>/dev/null`,
  sh`[[ "$(cat made)" == on ]]`,
  sh`[[ "$(cat made 2>/dev/null)" == on ]]`,
  sh`[ "$(cat made)" == on ]`,
  sh`[ "$(cat made 2>/dev/null)" == on ]`,
  sh`! [[ -e made ]]; [ $? = 1 ]`,
  sh`set -o pipefail; cat made | grep -q on`,
  sh`set -euo pipefail; ls made 2>/dev/null | grep -q .`,
  sh`source ./made.env && test -n "$A"`,
  sh`source ./have.env; test -e made`,
  sh`compgen -G "made*"`,
  sh`grep -q on <<< "$(cat made)"`,
  sh`cat made &>/dev/null`,
  sh`cat made |& grep -qx on`,
  sh`pushd made.d && test -e ok`,
  sh`grep -q $'on' made 2>/dev/null`,
  sh`[ "$(cat made 2>/dev/null)" -ge 1 ] 2>/dev/null || test -e made`,
  sh`set -eu; x=$(cat made); [ "$x" = on ]`,
  sh`grep -qs on made`,
  sh`cat made | grep -q on`,
  sh`id zz-missing || test -e made`,
  sh`command -v zz-missing || test -e made`,
  sh`type zz-missing || test -e made`,
  sh`hash zz-missing || test -e made`,
  sh`which zz-missing || test -e made`,
  sh`test -e made || exit 2`,
  sh`umask 077; test -e made`,
  sh`set -x; test -e made`,
];

const HOLDS = [
  sh`[[ -e have ]]`,
  sh`set -o pipefail; cat have | grep -q on`,
  sh`type -P ls`,
  sh`type -p ls`,
  sh`[ -v HOME ]`,
  sh`test -n "$BASH_VERSION"`,
  sh`[ "$HOSTNAME" = "$(hostname)" ]`,
  sh`(( $(cat have | wc -l) > 0 ))`,
  sh`x=$(cat have); [ "\${x//o/a}" = an ]`,
  sh`x=$(cat have); [ "\${x:0:1}" = o ]`,
  sh`echo warn >&2; true`,
  sh`./noisy | grep -q 1`,
  sh`yes | head -1 | grep -q y`,
  sh`[[ on =~ ^(o)n$ ]] && (test "\${BASH_REMATCH[1]}" = o)`,
  sh`readonly file=1 kind=2 pid=3; ./quiet3 || test -e have`,
];

const STOPS = [
  sh`[ "$(wc -l < made)" -gt 0 ]`,
  sh`diff <(echo on) made`,
  sh`zz-missing`,
  sh`zz-missing 2>/dev/null`,
  sh`zz-missing | grep -q x || test -e made`,
  sh`zz-missing || test -e made`,
  sh`zz-missing; test -e made`,
  sh`! zz-missing`,
  sh`! zz-missing 2>/dev/null`,
  sh`test -z "$(zz-missing)"`,
  sh`test -z "$(zz-missing 2>/dev/null)"`,
  sh`[ "$(zz-missing | wc -l)" = 0 ]`,
  sh`[ "$(zz-missing)" != old ]`,
  sh`[ "$(zz-missing)" = new ] || test -e made`,
  sh`zz-missing 2>&1 | grep -q zz`,
  sh`./down | grep -q 1`,
  sh`! ./down`,
  sh`! ./down | grep -q x`,
  sh`./down || test -e made`,
  sh`./down && true`,
  sh`./down; test -e made`,
  sh`if ./down; then true; else test -e made; fi`,
  sh`x=$(./down); [ "$x" = 1 ]`,
  sh`[ "$(./down)" = 1 ]`,
  sh`[ -n "$(./down)" ]`,
  sh`[ -z "$(./down)" ]`,
  sh`[ "$(./down)" != x ]`,
  sh`test "\`./down\`" = 1`,
  sh`./down | cut -f1 | grep -qw app`,
  sh`{ ./down; } | grep -q 1`,
  sh`(./down) | grep -q 1`,
  sh`(cd /; "$OLDPWD"/down) | grep -q 1`,
  sh`f() { ./down; }; f | grep -q 1`,
  sh`for d in a b; do ./down | grep -q $d || exit 1; done`,
  sh`./down | while read x; do test $x = 1; done`,
  sh`echo q | ./down | grep -q 1`,
  sh`./down > /dev/null && test -e made`,
  sh`./down >out.tmp; grep -q 1 out.tmp`,
  sh`case $(./down) in 1) true;; *) false;; esac`,
  sh`[ "$(./down | wc -l)" -gt 0 ]`,
  sh`[ "$(./down | wc -l)" -eq 0 ]`,
  sh`env A=1 ./down | grep -q 1`,
  sh`timeout 5 ./down | grep -q 1`,
  sh`sh -c './down' | grep -q 1`,
  sh`exec ./down`,
  sh`./down 2>/dev/stderr | grep -q 1`,
  sh`! ./down|grep -q x`,
  sh`test ! -n "$(./down)"`,
  sh`! test -n "$(./down)"`,
  sh`[ "$(./down)" = "" ]`,
  sh`./down & wait $!`,
  sh`cd / && "$OLDPWD"/down | grep -q 1`,
  sh`./noexec | grep -q 1`,
  sh`./noexec || test -e made`,
  sh`/zz-missing/bin/app --version | grep -q 1`,
  sh`/zz-missing/bin/app 2>/dev/null || test -e made`,
  sh`! /zz-missing/bin/app`,
  sh`test -z "$(/zz-missing/bin/app)"`,
  sh`[ "$(/zz-missing/bin/app 2>/dev/null)" != x ]`,
  sh`grep -q on made`,
  sh`! grep -q off made`,
  sh`grep -q on made || grep -q on have`,
  sh`ls made | grep -q .`,
  sh`[ "$(cat made)" -ge 1 ] || test -e made`,
  sh`trap "rm -f t.tmp" EXIT; ./down | grep -q 1`,
  sh`set -x; ./quiet3 || test -e made`,
  sh`IFS=:; ./down | grep -q 1`,
  sh`PATH=/zz-missing; ls | grep -q x`,
  sh`dir=/; code=3; ./down | grep -q 1`,
  sh`./down | grep -q 1 # is it there?`,
];

describe('the guards of 0.4.0 at level 4 @ci', () => {
  const world = eachWorld();

  /** The guards whose tasks have another status. */
  async function others(guards: readonly Script[], status: string): Promise<readonly string[]> {
    world().sh(FILES);
    const tasks = guards.map((unless) =>
      command({ run: sh`:`, unless, cwd: world().root }, { title: String(unless), ignoreFailure: true }),
    );
    const { events } = await world().play(tasks, { strict: 4, check: true });
    const ended = events.filter((event) => event.type === 'task');
    assert.equal(ended.length, guards.length);
    return ended.filter((event) => event.status !== status).map((event) => `${event.task}: ${event.status}`);
  }

  it('run the command as before', async () => assert.deepEqual(await others(RUNS, 'would change'), []));
  it('hold as before', async () => assert.deepEqual(await others(HOLDS, 'ok'), []));
  it('fail before the command as before', async () => assert.deepEqual(await others(STOPS, 'ignored'), []));

  it('keep the code that a play allows', async () => {
    world().sh(FILES);
    for (const unless of [sh`./noexec || false`, sh`[ "$(zz-missing | wc -l)" = 0 ]`]) {
      const tasks = [command({ run: sh`:`, unless, cwd: world().root })];
      const plays = [{ name: 'p', hosts: 'all', allow: ['failed-probe'] as const, tasks }];
      const { exitCode, said } = await world().run({ plays }, { strict: 4, check: true });
      assert.deepEqual([exitCode, said], [0, '']);
    }
  });
});
