#!/usr/bin/env bash
# Checks the image's entry point in a copy of the image's files, with a mount table of its own and a stand-in for the
# broker that prints its arguments and variables. Prints each check that fails. ImageScriptsTest runs it.
#   image-run.sh CHECKOUT EMPTY_FOLDER
set -uo pipefail
checkout=$(readlink -f "$1") work=$(readlink -f "$2")
root=$work/root failures=0

mkdir "$work/bin"
printf '#!/bin/sh\necho "barnabas $*"\nenv | grep -e ^KAFKA_ -e ^BARNABAS_VOLUME | sort\n' >"$work/bin/barnabas"
chmod +x "$work/bin/barnabas"
"$checkout/packaging/image/install" "$work/image" >"$work/owned"
sed -i "s|^log.dirs=|&$root|" "$work/image/etc/barnabas/server.properties"

# A new container with the anonymous volume of the Dockerfile, and volumes at these paths. :ro or :tmpfs may follow one.
container() {
  local path source type
  rm -rf "$root"
  cp -a "$work/image" "$root"
  mkdir -p "$root/proc/self"
  echo '1 0 0:1 / / rw,relatime - overlay overlay rw' >"$root/proc/self/mountinfo"
  for path in /var/lib/barnabas:anonymous "$@"; do
    source=/var/lib/docker/volumes/named/_data type=ext4
    case $path in
      *:anonymous) source=${source/named/$(printf '0f%.0s' {1..32})} ;;
      *:tmpfs) source=/ type=tmpfs ;;
    esac
    mkdir -p "$root${path%:*}"
    echo "2 1 8:1 $source $root${path%:*} $([[ $path = *:ro ]] && echo ro || echo rw),relatime shared:1 - $type /dev/sda1 rw"
  done >>"$root/proc/self/mountinfo"
}

put() { mkdir -p "$root${1%/*}" && printf '%s\n' "${@:2}" >"$root$1"; }

# Runs the entry point with variables, and with the arguments after --. Paths are as in the container.
start() {
  local words=("${@//=\//=$root/}") variables=()
  while [ ${#words[@]} -gt 0 ] && [ "${words[0]}" != -- ]; do variables+=("${words[0]}") words=("${words[@]:1}"); done
  output=$(cd "$root" && env -i PATH="$work/bin:$PATH" TMPDIR="$root/tmp" "${variables[@]}" \
    "${entry:-$root/opt/barnabas/image/run}" "${words[@]:1}" 2>&1)
  output="${output//$root/}"$'\n'"exit $?"
}

fail() {
  printf 'line %s: %s\n%s\n\n' "${BASH_LINENO[-2]}" "$1" "$output"
  failures=$((failures + 1))
}
has() { for text; do [[ $output = *"$text"* ]] || fail "expected: $text"; done; }
lacks() { for text; do [[ $output != *"$text"* ]] || fail "not expected: $text"; done; }
keeps_data_in() { has "--override log.dirs=$1"$'\n' 'exit 0'; }
leaves_log_dirs() { lacks --override && has 'barnabas start' 'exit 0'; }
refuses() { has "$@" 'exit 1' && lacks 'barnabas start'; }
show() { output=$(cat "$root"/tmp/tmp.*/"$1"); }

# Volumes of other images are used. A named one gets its owner from the image.
for pair in /bitnami{,/kafka,/kafka/data}:/bitnami/kafka/data /var/lib/kafka{,/data}:/var/lib/kafka/data /kafka:/kafka/data \
  /tmp/kraft-combined-logs:/tmp/kraft-combined-logs /tmp/kafka-logs:/tmp/kafka-logs; do
  container "${pair%:*}"
  start KAFKA_CFG_NODE_ID=0
  keeps_data_in "${pair#*:}"
  grep -qx "${pair%:*}" "$work/owned" || fail "${pair%:*} belongs to root"
done
container /data
start KAFKA_LOG_DIR=/data/kafka
keeps_data_in /data/kafka

# So is a volume at any path with a name for data, also by the next container.
for path in /data /opt/kafka/{data,kafka-logs} /var/lib/{redpanda/data,kafka/data-0,kafka-logs} /mnt/kafka; do
  container $path /etc/kafka/secrets /opt/kafka/plugins
  start
  keeps_data_in $path
done
container /mnt/kafka /data
put /mnt/kafka/barnabas.identity
start KAFKA_LOG_DIRS=/tmp/x
keeps_data_in /mnt/kafka

# A first start is refused if it is unclear which of several volumes with a name for data is meant.
container /data1 /data2
start
refuses 'set KAFKA_LOG_DIRS=/data1.'
start KAFKA_LOG_DIRS=/var/lib/barnabas
leaves_log_dirs && lacks barnabas:
put /var/lib/barnabas/barnabas.identity
start
leaves_log_dirs && has 'the volume at /data1 is not used' 'BARNABAS_VOLUME_WARNING=the volume at /data'

# Beside a volume of any other name, it starts with a warning, unless that volume holds a broker's data.
for path in /out /mnt/disk /var/spool/input; do
  container $path
  start
  leaves_log_dirs && has "barnabas: the volume at $path is not used" "BARNABAS_VOLUME_WARNING=the volume at $path"
  start KAFKA_LOG_DIRS=/tmp/x
  leaves_log_dirs && has "barnabas: the volume at $path is not used"
  start KAFKA_LOG_DIRS=/var/lib/barnabas
  leaves_log_dirs && lacks barnabas: BARNABAS_VOLUME_WARNING
  put $path/node/barnabas.identity
  start
  refuses "KAFKA_LOG_DIRS=$path/node."
done
container /data
put /data/orders.csv
start
leaves_log_dirs && lacks barnabas:
put /data/old/meta.properties
start
refuses 'the volume at /data '
put /data/node/barnabas.identity
start
refuses KAFKA_LOG_DIRS=/data/node.

# Other mounts are not used.
container /tmp /bitnami/kafka/config /var/lib/kafka-ui
start
leaves_log_dirs && lacks barnabas: && has 'Data folder: /var/lib/barnabas, on a temporary volume'
container /tmp/kafka-logs:tmpfs /var/lib/kafka/data:tmpfs /kafka
put /kafka/broker.keystore.jks
start
leaves_log_dirs && has 'the volume at /kafka holds only configuration'
put /kafka/data/barnabas.identity
start
keeps_data_in /kafka/data && has 'Data folder: /kafka/data, on the volume at /kafka'

# Files of Git, desktops and file servers are ignored.
container /kafka
for name in .gitkeep .DS_Store .snapshot/daily/x lost+found/1 @eaDir/x Thumbs.db README.md; do put "/kafka/$name"; done
start
keeps_data_in /kafka/data && lacks barnabas:
container /var/lib/kafka/data:anonymous /bitnami
start
keeps_data_in /bitnami/kafka/data

# A volume that is not used stops a first start whose data would be temporary.
for mount in /kafka /kafka:ro /bitnami/kafka:ro /tmp/kafka-logs:ro; do
  container $mount
  [ $mount != /kafka ] || put /kafka/orders.csv
  start
  refuses "the volume at ${mount%:*} " KAFKA_LOG_DIRS=/var/lib/barnabas
  start KAFKA_LOG_DIRS=/tmp/x
  refuses "the volume at ${mount%:*} "
  start KAFKA_LOG_DIRS=/var/lib/barnabas
  leaves_log_dirs && lacks barnabas:
  put /var/lib/barnabas/barnabas.identity
  start
  leaves_log_dirs && has "the volume at ${mount%:*} " 'copy the content of /var/lib/barnabas'
done
container /kafka /var/lib/kafka/data:anonymous
put /kafka/broker.keystore.jks && put /kafka/kafka-logs-1/meta.properties
start
refuses 'the volume at /kafka has other files' KAFKA_LOG_DIRS=/kafka/data
start KAFKA_LOG_DIRS=/kafka/data
leaves_log_dirs && lacks barnabas:
container /kafka:ro /var/lib/barnabas
start
leaves_log_dirs && lacks barnabas:
container /bitnami:ro
put /bitnami/kafka/config/certs/ca
start
leaves_log_dirs && has 'the volume at /bitnami holds only configuration'

# A volume that the user has mounted at the image's own folder comes first, unless the other one has the data.
container /var/lib/barnabas /tmp/kafka-logs
start
leaves_log_dirs && lacks barnabas: && has 'Data folder: /var/lib/barnabas, on the volume at /var/lib/barnabas'
start KAFKA_LOG_DIRS=/tmp/x
keeps_data_in /var/lib/barnabas
put /tmp/kafka-logs/barnabas.identity
start
keeps_data_in /tmp/kafka-logs
put /var/lib/barnabas/barnabas.identity
start
leaves_log_dirs && lacks barnabas:

# Data stays where it is.
container /bitnami/kafka
put /var/lib/barnabas/barnabas.identity
start
leaves_log_dirs && has 'not on the volume at /bitnami/kafka' KAFKA_LOG_DIRS=/bitnami/kafka/data
put /bitnami/kafka/config/server.properties "log.dirs=$root/bitnami/kafka/data"
start
keeps_data_in /var/lib/barnabas && has 'start /bitnami/kafka/config/server.properties'
start KAFKA_LOG_DIRS=/bitnami/kafka/data
leaves_log_dirs && lacks barnabas:
container /var/lib/kafka/data /bitnami
put /bitnami/kafka/data/barnabas.identity
start
keeps_data_in /bitnami/kafka/data
container /var/lib/kafka/data
put /mnt/shared/config/server.properties node.id=1
start
keeps_data_in /var/lib/kafka/data
put /var/lib/barnabas/barnabas-data/barnabas.identity
start
leaves_log_dirs && has 'the data is in /var/lib/barnabas/barnabas-data, not on the volume'
has 'Data folder: /var/lib/barnabas/barnabas-data,'
cp -r "$root/var/lib/barnabas/." "$root/var/lib/kafka/data"
start KAFKA_LOG_DIRS=/var/lib/kafka/data
keeps_data_in /var/lib/kafka/data/barnabas-data
rm -r "$root/var/lib/barnabas/barnabas-data"
start
keeps_data_in /var/lib/kafka/data/barnabas-data
container
put /var/lib/barnabas/barnabas-data/barnabas.identity
start
keeps_data_in /var/lib/barnabas/barnabas-data

# A named folder is used if it is on a volume, or if there is no volume.
container /bitnami/kafka /data
start KAFKA_CFG_LOG_DIRS=/data/kafka
leaves_log_dirs && lacks barnabas:
start KAFKA_LOG_DIRS=/var/lib/barnabas
leaves_log_dirs && lacks barnabas:
start KAFKA_LOG_DIRS=/data/a,"$root/b"
refuses 'log.dirs has /b, which is on no volume'
container
start KAFKA_LOG_DIRS=/tmp/kraft-combined-logs
leaves_log_dirs && lacks barnabas:
container /var/lib/kafka/data
start KAFKA_LOG_DIRS=/tmp/kraft-combined-logs
keeps_data_in /var/lib/kafka/data && has 'is on no volume'
start -- --override log.dirs=/tmp/x
keeps_data_in /var/lib/kafka/data
for value in "'$root/tmp/x'" "\"$root/tmp/x\" " "$root/tmp/x # the data" "'$root/tmp/x' # the data" " $root/tmp/x,"; do
  put /mnt/shared/config/server.properties "log.dirs= $value"
  start
  keeps_data_in /var/lib/kafka/data
done
rm "$root/mnt/shared/config/server.properties"
start "KAFKA_LOG_DIRS='$root/tmp/x'"
keeps_data_in /var/lib/kafka/data
put /mnt/shared/config/server.properties $'# for Windows\r' "log.dirs = $root/tmp/kraft-combined-logs"$'\r'
start
keeps_data_in /var/lib/kafka/data
put /tmp/kraft-combined-logs/barnabas.identity
start
leaves_log_dirs && has 'move the data to a volume'

# A command that starts the broker itself, as in compose files for Strimzi's image.
container /tmp/kafka-logs
ln -s "$root/opt/barnabas/image/run" "$root/kafka-server-start.sh"
entry=$root/kafka-server-start.sh start -- etc/barnabas/server.properties --override node.id=3
keeps_data_in /tmp/kafka-logs && has 'start etc/barnabas/server.properties --override node.id=3'
put /my.properties "log.dirs=$root/var/lib/barnabas/mine"
entry=$root/kafka-server-start.sh start -- --override node.id=3 --override=broker.rack=a my.properties
lacks log.dirs= && has 'Data folder: /var/lib/barnabas/mine,' 'exit 0'
start -- echo hello
has hello && lacks 'barnabas start'

# Volumes that can't be used.
for pair in /bitnami:/bitnami/kafka/data /kafka:/kafka/kafka-logs-0a1b /var/lib/kafka/data:/var/lib/kafka/data/kafka-log0; do
  container "${pair%:*}"
  put "${pair#*:}/meta.properties"
  start
  refuses "holds data of Apache Kafka (${pair#*:}/meta.properties)"
done
container /bitnami/kafka
rmdir "$root/bitnami/kafka/data" && put /bitnami/kafka/data
start
refuses "can't write to /bitnami/kafka/data" "user: \"$UID\""

# Users.
sasl=(KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092,CONTROLLER://:9093 KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER)
cluster=(KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093,1@b:9093 KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN)
container
put /run/secret of-controllers
start "${sasl[@]}" "${cluster[@]}" KAFKA_CLIENT_USERS='ann, bob' KAFKA_CLIENT_PASSWORDS='one;t"w\o' \
  KAFKA_INTER_BROKER_USER=node KAFKA_INTER_BROKER_PASSWORD=of-brokers KAFKA_CONTROLLER_PASSWORD_FILE=/run/secret
has KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512 KAFKA_INITIAL_USERS_FILE=/tmp/ login.config=/tmp/ 'exit 0'
has KAFKA_INITIAL_USERS_WARN_UNLISTED=true
lacks _PASSWORD of-brokers _USER= barnabas:
show jaas.conf
has 'PlainLoginModule required username="node" password="of-brokers" user_ann="one" user_bob="t\"w\\o" user_node="of-brokers";' \
  'ScramLoginModule required username="node" password="of-brokers";' 'controller.KafkaServer {' \
  'required username="controller_user" password="of-controllers" user_controller_user="of-controllers";'
show users
has 'SCRAM-SHA-256=[name=ann,password=one]' 'SCRAM-SHA-512=[name=bob,password=t"w\o]'
container
start "${sasl[@]}" KAFKA_CLIENT_PASSWORDS=one KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN
lacks KAFKA_SASL_ENABLED INITIAL_USERS barnabas:
show jaas.conf
has 'username="inter_broker_user" password="' 'user_user="one"' && lacks bitnami
container
start "${sasl[@]}" "${cluster[@]}" KAFKA_CLIENT_USERS=ann
has 'ignored without KAFKA_CLIENT_PASSWORDS' 'KAFKA_INTER_BROKER_PASSWORD is not set'
show jaas.conf
lacks password= user_
start "${sasl[@]}" "${cluster[1]}" KAFKA_INITIAL_CONTROLLERS=0@a:9093:x,1@b:9093:y KAFKA_CLIENT_PASSWORDS=one
has KAFKA_INITIAL_CONTROLLERS=0@a:9093:x,1@b:9093:y 'KAFKA_INTER_BROKER_PASSWORD is not set'
start "${sasl[@]}" KAFKA_CLIENT_USERS=ann,bob KAFKA_CLIENT_PASSWORDS=one
refuses 'has 2 names, but KAFKA_CLIENT_PASSWORDS has 1'
start "${sasl[@]}" KAFKA_CLIENT_USERS=ann KAFKA_CLIENT_PASSWORDS='hidden${x}'
refuses 'contains ${' && lacks hidden
start "${sasl[@]}" KAFKA_CONTROLLER_PASSWORD_FILE=/missing
refuses 'KAFKA_CONTROLLER_PASSWORD_FILE names no readable file'
start "${sasl[@]}" KAFKA_CONTROLLER_PASSWORD=kept KAFKA_SASL_JAAS_CONFIG='password="${env:KAFKA_CONTROLLER_PASSWORD}"'
has KAFKA_CONTROLLER_PASSWORD=kept && lacks login.config
start KAFKA_CLIENT_USERS=ann KAFKA_CLIENT_PASSWORDS=one KAFKA_ENABLE_KRAFT=yes
lacks KAFKA_

# Certificates.
container
put /opt/bitnami/kafka/config/certs/kafka.keystore.jks
put /bitnami/kafka/config/certs/kafka.truststore.jks
start KAFKA_CERTIFICATE_PASSWORD=hidden KAFKA_TLS_FOR_NODES_CLIENT_AUTH=none KAFKA_CFG_SSL_KEY_PASSWORD=other
has KAFKA_SSL_KEYSTORE_LOCATION=/opt/bitnami/kafka/config/certs/kafka.keystore.jks KAFKA_SSL_CLIENT_AUTH=required \
  KAFKA_SSL_TRUSTSTORE_LOCATION=/bitnami/kafka/config/certs/kafka.truststore.jks 'KAFKA_SSL_KEYSTORE_PASSWORD=${directory:' \
  KAFKA_LISTENER_NAME_FOR__NODES_SSL_CLIENT_AUTH=none
lacks hidden KAFKA_SSL_KEY_PASSWORD KAFKA_TLS_
show certificate
has hidden
for name in keystore.pem keystore.key truststore.pem; do put /opt/bitnami/kafka/config/certs/kafka.$name; done
start KAFKA_TLS_TYPE=PEM KAFKA_TLS_CLIENT_AUTH=none
has KEYSTORE_KEY=/opt/bitnami/kafka/config/certs/kafka.keystore.key CHAIN=/opt/bitnami/kafka/config/certs/kafka.keystore.pem \
  kafka.truststore.pem KAFKA_SSL_CLIENT_AUTH=none

[ "$failures" -eq 0 ]
