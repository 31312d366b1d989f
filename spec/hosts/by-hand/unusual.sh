# Configures a broker in unusual ways, before broker.sh. On each host. $UNUSUAL lists them:
#   names   full host names in the names of the nodes
#   data    the data in a folder of its own
#   config  the old rabbitmq.config instead of rabbitmq.conf
set -e
env=/etc/rabbitmq/rabbitmq-env.conf
systemctl stop rabbitmq-server
case ,$UNUSUAL, in *,names,*)
  sed 's/^\([0-9.]*\)[[:space:]]*\(hadoop[0-9]*\)$/\1 \2.lan \2/' /etc/hosts >/tmp/hosts
  cat /tmp/hosts >/etc/hosts
  echo 'RABBITMQ_USE_LONGNAME=true' >>$env ;;
esac
case ,$UNUSUAL, in *,data,*)
  install -d -o rabbitmq -g rabbitmq -m 750 /srv/mq
  echo 'RABBITMQ_MNESIA_BASE=/srv/mq' >>$env ;;
esac
case ,$UNUSUAL, in *,config,*)
  echo '[{rabbit, [{heartbeat, 30}, {cluster_partition_handling, autoheal}]}].' >/etc/rabbitmq/rabbitmq.config ;;
esac
rm -rf /var/lib/rabbitmq/mnesia/*
systemctl start rabbitmq-server
rabbitmqctl await_startup
