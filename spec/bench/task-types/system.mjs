// @ts-check
import { DIR, each, FIXTURES, loop, PUBLIC_KEY, publicKey } from './case.mjs';

const ACCOUNTS = {
  state: `grep ^bench /etc/passwd /etc/group || :; files /home /etc/sudoers.d -path '*bench*'`,
  reset: `sed -i /^bench/d /etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/subuid /etc/subgid
rm -rf /home/bench* /etc/sudoers.d/bench*`,
};
const ADD_USER = 'id bench$i >/dev/null 2>&1 || useradd -m -s /bin/bash bench$i';
/** @param {string} user */
const addKey = (user) => `keys=/home/${user}/.ssh/authorized_keys
if ! grep -qsxF ${PUBLIC_KEY} $keys; then
  [ -e $keys ] || { install -d -m 700 -o ${user} -g ${user} \${keys%/*}; install -m 600 -o ${user} -g ${user} /dev/null $keys; }
  echo ${PUBLIC_KEY} >>$keys
fi`;

/** @type {Record<string, import('./case.mjs').Case>} */
export const systemCases = {
  group: {
    ...ACCOUNTS,
    tasks: each((t, i) => t.group({ name: `bench${i}` })),
    script: loop('getent group bench$i >/dev/null || groupadd bench$i'),
  },
  user: {
    ...ACCOUNTS,
    tasks: each((t, i) => t.user({ name: `bench${i}`, shell: '/bin/bash' })),
    script: loop(ADD_USER),
  },
  authorizedKey: {
    ...ACCOUNTS,
    tasks: each((t, i) => t.authorizedKey({ user: 'bench', key: publicKey(i) })),
    given: 'useradd -m bench',
    script: loop(addKey('bench')),
  },
  'user-key-sudo': {
    ...ACCOUNTS,
    tasks: each((t, i) => [
      t.user({ name: `bench${i}`, shell: '/bin/bash' }),
      t.authorizedKey({ user: `bench${i}`, key: publicKey(i) }),
      t.file({
        path: `/etc/sudoers.d/bench${i}`,
        content: `bench${i} ALL=(ALL) ALL\n`,
        mode: '0440',
        validate: (candidate) => t.sh`visudo -cf ${candidate}`,
      }),
    ]),
    script: loop(`${ADD_USER}\n${addKey('bench$i')}
if differs /etc/sudoers.d/bench$i "bench$i ALL=(ALL) ALL"; then
  echo "bench$i ALL=(ALL) ALL" >new; visudo -cqf new; chmod 440 new; mv new /etc/sudoers.d/bench$i
fi`),
  },
  cron: {
    tasks: each((t, i) => t.cron({ name: `job${i}`, schedule: '0 0 1 1 *', run: `true ${i}` })),
    script: loop(`crontab -l 2>/dev/null | grep -qxF "0 0 1 1 * true $i" ||
  { crontab -l 2>/dev/null || :; echo "#Ansible: job$i"; echo "0 0 1 1 * true $i"; } | crontab -`),
    state: 'crontab -l || :',
    reset: 'crontab -r',
  },
  sysctl: {
    tasks: each((t, i) => t.sysctl({ name: `net.ipv4.conf.bench${i}.log_martians`, value: 1 })),
    given: `${loop('echo link add bench$i group 7 type veth peer peer$i')} | ip -batch -`,
    script: loop(`name=net.ipv4.conf.bench$i.log_martians; put /etc/sysctl.d/60-$name.conf "$name = 1"
[ "$(sysctl -n $name)" = 1 ] || sysctl -qw $name=1`),
    state:
      "grep -h bench /etc/sysctl.d/* | tr -d ' ' | sort; cat /proc/sys/net/ipv4/conf/bench*/log_martians",
    reset: 'ip link delete group 7; rm /etc/sysctl.d/*bench*',
  },
  mount: {
    tasks: each((t, i) => t.mount({ path: `${DIR}/m${i}`, source: 'tmpfs', type: 'tmpfs' })),
    script: `${loop(`mountpoint -q m$i || { mkdir -p m$i; mount -t tmpfs tmpfs m$i; }
grep -q " $PWD/m$i " /etc/fstab || { echo "tmpfs $PWD/m$i tmpfs defaults 0 0" >>/etc/fstab; changed=1; }`)}
[ -z "$changed" ] || systemctl daemon-reload`,
    state: `grep -h ${DIR}/ /etc/fstab /proc/mounts | xargs`,
    reset: `umount ${DIR}/m*; sed -i '\\,${DIR}/,d' /etc/fstab; systemctl daemon-reload`,
  },
  service: {
    tasks: each((t, i) => t.service({ name: `bench${i}`, state: 'started', enabled: true })),
    given: `${loop("printf '[Service]\\nExecStart=sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/bench$i.service")}
systemctl daemon-reload`,
    script: `${loop(`systemctl -q is-enabled bench$i || { systemctl -q enable --no-reload bench$i; changed=1; }
systemctl -q is-active bench$i || systemctl start bench$i`)}
[ -z "$changed" ] || systemctl daemon-reload`,
    state: 'systemctl show -p ActiveState,UnitFileState $(seq -f bench%g "$N")',
    reset:
      "systemctl stop 'bench*'; rm /etc/systemd/system/bench* /etc/systemd/system/*.wants/bench*; systemctl daemon-reload",
  },
  alternative: {
    tasks: each((t, i) => t.alternative({ name: `bench${i}`, link: `${DIR}/l${i}`, path: '/usr/bin/true' })),
    script: loop(`[ "$(readlink /etc/alternatives/bench$i)" = /usr/bin/true ] ||
  { update-alternatives --quiet --install $PWD/l$i bench$i /usr/bin/true 50; update-alternatives --quiet --set bench$i /usr/bin/true; }`),
    state: "files . /var/lib/dpkg/alternatives -name 'bench*' -o -type l",
    reset: 'rm /etc/alternatives/bench* /var/lib/dpkg/alternatives/bench*',
  },
  hostname: {
    sizes: [1],
    tasks: (t) => t.hostname({ name: 'bench' }),
    given: `cp /etc/hostname ${FIXTURES}/hostname`,
    script: '[ "$(hostname) $(cat /etc/hostname)" = "bench bench" ] || hostnamectl set-hostname bench',
    state: 'hostname; cat /etc/hostname',
    reset: `hostnamectl set-hostname "$(cat ${FIXTURES}/hostname)"`,
  },
  timezone: {
    sizes: [1],
    tasks: (t) => t.timezone({ name: 'Europe/Berlin' }),
    script:
      '[ "$(readlink -f /etc/localtime)" = /usr/share/zoneinfo/Europe/Berlin ] || ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime',
    state: 'readlink -f /etc/localtime',
    reset: 'ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; rm /etc/timezone',
  },
  firewall: {
    tasks: each((t, i) => t.firewall({ port: 7000 + i })),
    setup: 'apt-get -qy install ufw',
    given: 'ufw allow 22/tcp; ufw --force enable',
    script: `rules=$(ufw status)\n${loop('case $rules in *"$((7000 + i))/tcp "*) ;; *) ufw allow $((7000 + i))/tcp ;; esac')}`,
    state: 'ufw status | sort; iptables -S ufw-user-input | sort',
    reset: 'ufw --force reset; rm /etc/ufw/*.rules.*',
  },
  compose: {
    sizes: [1, 10],
    tasks: each((t, i) => t.compose({ path: `${DIR}/bench${i}` })),
    // The host's root is an overlay, on which containerd cannot mount another overlay.
    setup: `mount --mkdir -t tmpfs tmpfs /var/lib/containerd; apt-get -qy install docker.io docker-cli docker-compose
systemctl start docker; tar -C /usr -c bin/busybox | docker import - bench`,
    given: loop(`mkdir bench$i
echo 'services: { app: { image: bench, command: [busybox, sleep, 1d], stop_signal: SIGKILL, network_mode: none } }' >bench$i/compose.yaml`),
    script: loop('docker compose --project-directory bench$i up --detach --wait'),
    state: "docker ps --format '{{.Names}} {{.Image}} {{.State}}' | sort",
    reset: 'docker rm --force $(docker ps --all --quiet)',
  },
};
