# The floor of a rerun on the cluster of `init`: the probes of the roles in playbooks/site.ts, in one handwritten script.
# The benchmark sets these variables: expression (Erlang code for the broker's state), proxy (yes or empty), hosts.
# Prints only the answers. Fails when one is missing.
set -eu
LC_ALL=C
export LC_ALL

# erlang-cookie
stat -c '%a %U %G' /var/lib/rabbitmq/.erlang.cookie
tr -d '\n' </var/lib/rabbitmq/.erlang.cookie | sha256sum
id -u rabbitmq

# rabbit-config
set -- /etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/advanced.config /etc/rabbitmq/conf.d/*.conf /etc/rabbitmq/ts-play-watchdog.erl \
  /etc/apt/apt.conf.d/52ts-play-rabbitmq /etc/needrestart/conf.d/ts-play-rabbitmq.conf
stat -L -c '%s:%f:%u:%g:%Z' "$@"
sha256sum "$@"
cat /etc/hosts /etc/rabbitmq/rabbitmq-env.conf /etc/systemd/system/epmd.socket.d/50-ts-play.conf
df -kP /var/lib/rabbitmq
ss -Hltne
ip -o -4 addr show

# rabbit-join, ha-policy: one answer has members, types, name, users, plugins and policies
dpkg-query -W -f '${Package}|${db:Status-Status}|${Version}\n' rabbitmq-server
for host in $hosts; do getent hosts "$host"; done
systemctl show -p LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload rabbitmq-server.service
node=rabbit@$(hostname -s)
tr -d ' \n' <"/var/lib/rabbitmq/mnesia/$node/cluster_nodes.config"
printf '%s\n' "$expression" |
  HOME=/var/lib/rabbitmq runuser -u rabbitmq -- erl_call -sname "$node" -timeout 10 -e

[ -n "$proxy" ] || exit 0

# haproxy-build, keepalived-build
getent group haproxy
getent passwd haproxy keepalived_script
id haproxy
id keepalived_script
dpkg-query -W -f '${Package}|${db:Status-Status}|${Version}\n' haproxy keepalived
stat -L -c '%s:%f:%u:%g' /var/lib/haproxy /etc/haproxy /etc/keepalived
set -- /usr/local/lib/systemd/system/haproxy.service /etc/haproxy/users.cfg /etc/haproxy/check-login.map \
  /etc/haproxy/haproxy.cfg /usr/local/lib/systemd/system/keepalived.service /etc/keepalived/check_haproxy \
  /etc/keepalived/auth.conf /etc/keepalived/keepalived.conf
stat -L -c '%s:%f:%u:%g' "$@"
sha256sum "$@"
systemctl show -p LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload haproxy.service keepalived.service
ip -o -4 route show default
timeout 5 bash -c 'exec 3<>/dev/tcp/127.0.0.1/8101
printf -v request "GET /healthz HTTP/1.0\r\n\r"
cat >&3 <<<"$request"
read -r status <&3
echo "$status"'
