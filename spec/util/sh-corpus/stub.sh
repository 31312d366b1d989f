#!/bin/sh
# Replaces every program of the corpus, and writes its arguments, two variables and its input to descriptor 3.
# A launcher or wrapper records only its own arguments, and runs the rest as the real program would.
name=${0##*/}
record() { printf '%s\037' "$name" "$@" "$END" >&3; }
# Records the leading options and sets `count` to their number of words. $1 lists the options that take a value.
options() {
  valued=$1 count=0
  shift
  while :; do
    case $1 in -*) ;; *) return ;; esac
    case " $valued " in
      *" $1 "*) record "$1" "$2"; [ "$1" != --entrypoint ] || entrypoint=$2; count=$((count + 2)); shift 2 ;;
      *) record "$1"; count=$((count + 1)); shift ;;
    esac
  done
}
case "$name $1 $2" in
  'sudo -S -v') ;;
  sudo\ * | sshpass\ * | systemd-run\ * | 'runuser -u '*) options '-u -p' "$@"; shift "$count"; exec "$@" ;;
  retry\ [a-z]* | tsh\ *) exec "$@" ;;
  aws-vault\ * | pct\ * | lxc-attach\ *) shift 3; exec "$@" ;;
  gcloud\ * | vagrant\ *) shift "$(($# - 1))"; exec sh -c "${1#--command=}" ;;
  chroot\ * | retry\ * | bundle\ *) shift; exec "$@" ;;
  ssh\ *)
    options '-i -o -p -l' "$@"; shift "$count"; record "$1"; shift
    options '-i -o -p -l' "$@"; shift "$count"; exec sh -c "${*:-sh}" ;;
  su\ * | runuser\ * | sg\ *)
    script=sh
    while [ $# -gt 0 ]; do
      case $1 in -c) script=$2; shift ;; --command=*) script=${1#*=} ;; *) record "$1" ;; esac
      shift
    done
    exec sh -c "$script" ;;
  'docker run '* | 'docker exec '* | 'docker compose exec')
    [ "$1" != compose ] || shift
    shift; options '-e -u -v -p --name --entrypoint' "$@"; shift "$((count + 1))"
    exec $entrypoint "$@"; exit ;;
  'kubectl exec '*) shift 2; options -c "$@"; shift "$count"; exec "$@" ;;
  'find /srv -exec') shift 2; exec "$@" ;;
  'watch -x '*) shift; exec "$@" ;;
  watch\ *) shift 2; exec sh -c "$*" ;;
  tmux\ *) shift; options -s "$@"; shift "$count"; exec sh -c "$1" ;;
  at\ *) exec sh ;;
  'crontab - ') read -r _ script; exec sh -c "$script" ;;
esac
input=
while IFS= read -r line; do input="$input$line¶"; done
record "$@" "$PGPASSWORD$TITLE" "$input$line"
