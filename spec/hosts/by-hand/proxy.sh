# Sets up HAProxy and Keepalived manually on hadoop001 and hadoop002: no runtime socket, servers with
# names of their own, HAProxy started by hand, a check script that never works, and `weight 10`. The programs come from the
# packages in /tmp/debs, because a compilation takes minutes.
set -e
cd /tmp/debs
mkdir built
for product in haproxy keepalived; do
  dpkg-deb -x "$product"_*.deb built
  rm "$product"_*.deb
done
dpkg -i ./*.deb
install -D built/usr/sbin/haproxy /usr/app/haproxy-2.0.3/sbin/haproxy
install -D built/usr/sbin/keepalived /usr/app/keepalived-2.0.18/sbin/keepalived
cp "$(find built -name keepalived.service)" /lib/systemd/system/
cat >>/etc/profile <<'END'
export HAPROXY_HOME=/usr/app/haproxy-2.0.3
export PATH=$PATH:$HAPROXY_HOME/sbin
END
mkdir -p /etc/haproxy /etc/keepalived
# Version 2.3 and later do not start without this file, which `make install` writes.
find built -name keepalived.config-opts -exec cp {} /etc/keepalived/ \;
cat >/etc/haproxy/haproxy.cfg <<'END'
global
    log 127.0.0.1 local0 info
    maxconn 4096
    chroot /usr/app/haproxy-2.0.3
    uid 99
    gid 99
    daemon
    pidfile /usr/app/haproxy-2.0.3/haproxy.pid

defaults
    log global
    mode tcp
    option tcplog
    option dontlognull
    retries 3
    maxconn 2000
    timeout connect 5s
    timeout client 120s
    timeout server 120s

listen rabbitmq_cluster
    bind :5671
    mode tcp
    balance roundrobin
    server node1 hadoop001:5672 check inter 5000 rise 2 fall 3 weight 1
    server node2 hadoop002:5672 check inter 5000 rise 2 fall 3 weight 1
    server node3 hadoop003:5672 check inter 5000 rise 2 fall 3 weight 1

listen monitor
    bind :8100
    mode http
    option httplog
    stats enable
    stats uri /stats
    stats refresh 5s
END
/usr/app/haproxy-2.0.3/sbin/haproxy -f /etc/haproxy/haproxy.cfg

cp /usr/app/keepalived-2.0.18/sbin/keepalived /usr/sbin/
if [ "$(hostname)" = hadoop001 ]; then node=1 state=MASTER priority=100; else node=2 state=BACKUP priority=50; fi
cat >/etc/keepalived/keepalived.conf <<END
global_defs {
   router_id node$node
}

vrrp_script chk_haproxy {
    script "/etc/keepalived/haproxy_check.sh"
    interval 5
    weight 10
}

vrrp_instance VI_1 {
    state $state
    interface $(ip -o -4 addr show to 192.0.2.0/24 | cut -d' ' -f2)
    virtual_router_id 1
    priority $priority
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass 123456
    }
    track_script {
        chk_haproxy
    }
    virtual_ipaddress {
        192.0.2.200
    }
}
END
cat >/etc/keepalived/haproxy_check.sh <<'END'
#!/bin/bash
if [ ${ps -C haproxy --no-header |wc -l} -eq 0 ] ; then
    haproxy -f /etc/haproxy/haproxy.cfg
fi
sleep 3
if [ ${ps -C haproxy --no-header |wc -l} -eq 0 ] ; then
    systemctl stop keepalived
fi
END
chmod +x /etc/keepalived/haproxy_check.sh
systemctl daemon-reload
systemctl enable keepalived.service
systemctl start keepalived
