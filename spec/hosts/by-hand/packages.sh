# HAProxy and Keepalived from Debian's packages, with a frontend, names and addresses that ts-play would not choose. On
# hadoop001 and hadoop002. /tmp/debs contains the packages.
set -e
DEBIAN_FRONTEND=noninteractive dpkg -i /tmp/debs/*.deb
cat >>/etc/haproxy/haproxy.cfg <<'END'

frontend amqp_in
    mode tcp
    bind :5680
    default_backend mq
backend mq
    mode tcp
    balance leastconn
    timeout server 1h
    server one 192.0.2.11:5672 check
    server two 192.0.2.12:5672 check
    server three 192.0.2.13:5672 check
frontend web
    bind :8080
    default_backend app
backend app
    server app1 192.0.2.11:8081
END
case $(hostname) in hadoop001) priority=150 ;; *) priority=140 ;; esac
cat >/etc/keepalived/keepalived.conf <<END
vrrp_instance mq {
    interface $(ip -o -4 addr show to 192.0.2.0/24 | cut -d' ' -f2)
    virtual_router_id 77
    priority $priority
    authentication {
        auth_type PASS
        auth_pass by-hand
    }
    virtual_ipaddress {
        192.0.2.222/24
    }
}
END
systemctl restart haproxy keepalived
