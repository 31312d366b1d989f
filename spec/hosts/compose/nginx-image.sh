#!/bin/sh
# Makes the image shop-nginx from Debian's nginx, with the tags 1, 2, crash and sick. `sh /start` is an application that answers with 503
# for two seconds. A request for /slow takes three seconds.
set -eu
! docker image inspect shop-nginx:sick >/dev/null 2>&1 || exit 0
cd "$(mktemp -d)"
apt-get download -qq nginx
dpkg -x nginx_*.deb package
mkdir -p root/bin root/www root/etc root/tmp root/var/lib/nginx
cp /bin/busybox package/usr/sbin/nginx root/bin/
for name in sh wget sleep touch; do ln -s busybox "root/bin/$name"; done
ldd root/bin/nginx | grep -o '/[^ ]*' | xargs cp -L --parents -t root
echo root:x:0:0::/:/bin/sh >root/etc/passwd
echo root:x:0: >root/etc/group
head -c 4000 /dev/zero >root/www/slow
cat >root/etc/app.conf <<'END'
user root; pid /tmp/pid; daemon off; events {}
http {
  access_log off;
  server {
    listen 8000; root /www;
    if (!-e /tmp/ready) { return 503; }
    error_page 405 =200 $uri;
    location /slow { limit_rate 1k; }
  }
}
END
echo 'user root; pid /tmp/pid; daemon off; events {} http { access_log off; include /etc/nginx/conf.d/*.conf; }' >root/etc/proxy.conf
for tag in 1 2 crash sick; do
  echo "$tag" >root/www/index.html
  case $tag in
    crash) echo 'echo cannot parse the settings; exit 1' ;;
    sick) echo 'echo cannot reach the database; exec nginx -c /etc/app.conf' ;;
    *) echo '{ sleep 2; touch /tmp/ready; } & exec nginx -c /etc/app.conf' ;;
  esac >root/start
  tar -C root -c . | docker import -c 'CMD ["sh", "/start"]' -c 'STOPSIGNAL SIGQUIT' - "shop-nginx:$tag"
done
