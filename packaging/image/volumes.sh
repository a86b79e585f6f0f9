# Keeps the data on the volume that a compose file or manifest for another Kafka image mounts. Sourced by `run`.

# The data folders of other images, each with the highest folder at which a volume for it is mounted.
kafka_folders=(
  /var/lib/kafka/data:/var/lib/kafka # Confluent, Apache, Strimzi's operator
  /bitnami/kafka/data:/bitnami
  /kafka/data:/kafka # wurstmeister, Debezium
  # The server.properties files of Kafka's distribution, which the images of Apache and Strimzi run with
  /tmp/kraft-combined-logs:/tmp/kraft-combined-logs
  /tmp/kraft-broker-logs:/tmp/kraft-broker-logs
  /tmp/kraft-controller-logs:/tmp/kraft-controller-logs
  /tmp/kafka-logs:/tmp/kafka-logs
)

# Prints the source, options, file system type and mount point of each mount, with tabs between.
mounts() {
  local source point options rest
  [ -r "$root/proc/self/mountinfo" ] || return 0
  while read -r _ _ _ source point options rest; do
    rest=${rest#*- }
    printf '%s\t%s\t%s\t%s\n' "$source" "$options" "${rest%% *}" "${point//\\040/ }"
  done <"$root/proc/self/mountinfo"
}

# Prints the mount point of the writable volume that holds a path; nothing for the container's own file system or a
# tmpfs. With `lasting`, also nothing for an emptyDir or an anonymous volume, which has 64 hex digits in its source.
# `any` is like `lasting`, but includes read-only volumes.
#   volume_of PATH [lasting|any]
volume_of() {
  local source options type point found='' usable=''
  while IFS=$'\t' read -r source options type point; do
    [[ $1/ = "$point"/* && ${#point} -ge ${#found} ]] || continue
    found=$point usable=$point
    [[ ($options = rw* || ${2:-} = any) && $type != tmpfs && $type != ramfs ]] || usable=
    [[ -z ${2:-} || ! $source/ =~ /([0-9a-f]{64}|kubernetes.io~(empty-dir|configmap))/ ]] || usable=
  done <<<"$(mounts)"
  printf '%s' "$usable"
}

# Prints the folder with data of Barnabas at a path; fails if there is none. With a settings file that has no log.dirs,
# the data is in barnabas-data.
data_at() {
  local path
  for path in "$1" "$1/barnabas-data"; do
    if [ -e "$path/barnabas.identity" ]; then
      printf '%s' "$path"
      return
    fi
  done
  return 1
}

# Prints a setting that names folders, without quotes and a trailing comment.
folder_setting() {
  setting "$1" | sed -E "s/\s+#.*//; s/[\"']//g; s/^\s+|[[:space:],]+\$//g"
}

# Prints the first path in a folder that passes the tests of `find`. Files of Git, desktops and file servers are skipped.
#   first_file FOLDER TEST...
first_file() (
  cd "$1" 2>/dev/null || return 0
  find . -regextype posix-extended -mindepth 1 \
    -iregex '.*/([.@#][^/]*|lost\+found|thumbs\.db|desktop\.ini|readme[^/]*)' -prune -o "${@:2}" -print -quit 2>/dev/null || true
)

# /kafka is also a usual place for certificates and scripts.
has_other_files() { [ -n "$(first_file "$1" -prune ! -name data ! -name 'kafka-logs*')" ]; }

has_only_configuration() {
  local names='.*/(conf|config|certs|secrets|ssl|tls|scripts)/.*|.*(creds|credentials|password|keystore|truststore)'
  names+='|.*\.(properties|conf|config|cfg|json|ya?ml|xml|sh|jar|jks|p12|pfx|pem|crt|cer|csr|srl|key|keytab)'
  [ -n "$(first_file "$1" ! -type d)" ] &&
    [ -z "$(first_file "$1" ! -type d \( -name meta.properties -o ! -iregex "$names" \))" ]
}

has_data_name() {
  [[ $1 != *,* && ${1,,} =~ [/_-]((kafka)?data(dir)?|kafka|kraft|broker|barnabas|redpanda|k(afka|raft)[^/]*logs?)[_0-9-]*$ ]]
}

# Prints the mount points outside `kafka_folders` that may be meant for the data: lasting, writable volumes that are
# empty or hold a broker's data, and whose paths show no other purpose.
other_volumes() {
  local point entry purposes='^/(proc|sys|dev|etc|run|var/run|var/log)/|^/tmp/$'
  purposes+='|[/_-](conf|configs?|certs|secrets|ssl|tls|scripts|libs?|jars|plugins|connectors|backups?)/$|/zookeeper'
  while IFS=$'\t' read -r _ _ _ point; do
    [[ $point = "$root"/?* && $point != "$own" && -d $point && ! ${point#"$root"}/ =~ $purposes ]] || continue
    for entry in "${kafka_folders[@]}"; do
      [[ $root${entry%:*}/ != "$point"/* || $point/ != "$root${entry##*:}"/* ]] || continue 2
    done
    # /var/lib/NAME belongs to the program of that name.
    [ "${point%/*}" != "$root/var/lib" ] || has_data_name "$point" || continue
    [ "$(volume_of "$point" lasting)" = "$point" ] || continue
    if [ -z "$(first_file "$point" ! -type d)" ] ||
      [ -n "$(first_file "$point" -maxdepth 3 \( -name meta.properties -o -name barnabas.identity \))" ]; then
      printf '%s\n' "$point"
    fi
  done <<<"$(mounts)" | sort -u
}

# Prints the one of `other_volumes` that has a name for data; nothing if that is ambiguous.
other_data_volume() {
  local point named=() used=()
  while read -r point; do
    has_data_name "$point" || continue
    named+=("$point")
    if data_at "$point" >/dev/null; then used+=("$point"); fi
  done <<<"$(other_volumes)"
  if [ ${#used[@]} -eq 1 ]; then
    printf '%s' "${used[0]}"
  elif [[ ${#named[@]} -eq 1 && -z $(first_file "${named[0]}" ! -type d) ]]; then
    printf '%s' "${named[0]}"
  fi
}

# Ends the script for a temporary data folder beside an unused volume; only warns if the folder has data already.
#   report_unused FOLDER MOUNT_POINT FOLDER_ON_VOLUME FAULT REMEDY
report_unused() {
  data_at "$1" >/dev/null ||
    refuse "the volume at $2 $4, and data in $1 would be lost with the container. To use the volume, $5." \
      "Or mount a volume at $own. For temporary data, set KAFKA_LOG_DIRS=$own."
  warn_of_unused "$1" "$2" "$3" "$5"
}

# The broker repeats the warning in its health.
#   warn_of_unused FOLDER MOUNT_POINT FOLDER_ON_VOLUME REMEDY
warn_of_unused() {
  export BARNABAS_VOLUME_WARNING="the volume at $2 is not used for data, and $1 is lost with the container."
  BARNABAS_VOLUME_WARNING+=" To use the volume, stop the broker, copy the content of $1 to $3, $4."
  BARNABAS_VOLUME_WARNING+=" Or mount a volume at $own. For temporary data, set KAFKA_LOG_DIRS=$own."
  warn "$BARNABAS_VOLUME_WARNING"
}

# For a data folder that may be temporary, while a volume that may be meant for the data is not used.
# Ends the script only at a first start, if the name or the content of the volume shows that it is for data.
check_unused_volumes() {
  local entry path point fault remedy
  [ -z "$(volume_of "$(readlink -m "$1")" lasting)" ] || return 0
  for entry in "${kafka_folders[@]}"; do
    path=$root${entry%:*}
    point=$(volume_of "$path" any)
    [[ -n $point && $point/ = "$root${entry##*:}"/* ]] || continue
    fault='has other files' remedy="set KAFKA_LOG_DIRS=$path"
    [ -n "$(volume_of "$path")" ] || fault='is read-only' remedy="mount it writable and $remedy"
    if has_only_configuration "$point"; then
      warn "the volume at $point holds only configuration and is not used for data; $1 is lost with the container." \
        "To keep the data, mount a volume at $own."
    else
      report_unused "$1" "$point" "$path" "$fault" "$remedy"
    fi
  done
  while read -r point; do
    [ -n "$point" ] || continue
    path=$(first_file "$point" -maxdepth 3 -name barnabas.identity)
    path=${path%/*} path=$point${path#.}
    if has_data_name "$point" || [ -n "$(first_file "$point" ! -type d)" ]; then
      report_unused "$1" "$point" "$path" 'may be meant for the data' "set KAFKA_LOG_DIRS=$path"
    else
      warn_of_unused "$1" "$point" "$path" "set KAFKA_LOG_DIRS=$path"
    fi
  done <<<"$(other_volumes)"
}

# Sets `folder` to the data folder on another image's volume, and `volume` to its mount point; fails if none is mounted.
# One that has data of Barnabas comes first, and then a volume that the user has mounted at /var/lib/barnabas.
find_kafka_volume() {
  local entry candidates=("${kafka_folders[@]/#/$root}") path top point data
  # The image's log.dirs would hide log.dir.
  path=$(folder_setting log.dir)
  if [[ $path = /* && $path != *[,:]* && $path != "$own"* ]]; then candidates=("$path:" "${candidates[@]}"); fi
  path=$(other_data_volume)
  [ -z "$path" ] || candidates+=("$path:")
  folder=
  for entry in "${candidates[@]}"; do
    path=${entry%:*} top=$root${entry##*:}
    point=$(volume_of "$path")
    [[ -n $point && $point/ = "$top"/* ]] || continue
    if data=$(data_at "$path"); then
      folder=$data volume=$point
      return
    fi
    if [ "$point" = "$root/kafka" ] && has_other_files "$point"; then continue; fi
    if [[ -z $folder || (-z $(volume_of "$folder" lasting) && -n $(volume_of "$path" lasting)) ]]; then
      folder=$path volume=$point
    fi
  done
  [ -n "$folder" ] || return 1
  point=$(volume_of "$own" lasting)
  if [[ -n $point && $(folder_setting log.dir) != "$folder" ]]; then folder=$(data_at "$own" || echo "$own") volume=$point; fi
}

# Ends the script unless the broker can keep its data in `folder`.
check_volume() {
  local file existing=$folder other="To keep the data elsewhere, name a mounted folder in KAFKA_LOG_DIRS."
  if [ ! -e "$folder/barnabas.identity" ]; then
    # Strimzi and wurstmeister have a folder for each broker.
    for file in {"$folder","$volume"}/{.,*}/meta.properties; do
      [ ! -e "$file" ] || refuse "the volume at $volume holds data of Apache Kafka (${file/\/.\//\/}), which Barnabas can't read." \
        "Mount an empty volume there. $other"
    done
  fi
  while [ ! -e "$existing" ]; do existing=${existing%/*}; done
  [ -d "$existing" ] && [ -w "$existing" ] && [ -x "$existing" ] ||
    refuse "user $UID can't write to $existing, which belongs to user $(stat -c %u "$existing")." \
      "Run the container as that user (user: \"$(stat -c %u "$existing")\"), or run 'chown -R $UID' on the volume. $other"
}

use_folder() { [ "$(setting log.dirs)" = "$1" ] || arguments+=(--override "log.dirs=$1"); }

# For folders that the user has named. A mistake here would lose all data with the container.
check_named_folders() {
  local path paths data unmounted=()
  # References and relative paths are left to the broker.
  [[ $1 =~ ^/[[:alnum:]/._-]+(\ *,\ */[[:alnum:]/._-]+)*$ ]] || return 0
  IFS=', ' read -ra paths <<<"$1"
  if data=$(data_at "$1") && [ "$data" != "$1" ]; then use_folder "$data"; fi
  for path in "${paths[@]}"; do
    [ -n "$(volume_of "$(readlink -m "$path")")" ] || unmounted+=("$path")
  done
  [ ${#unmounted[@]} -gt 0 ] || return 0
  if ! find_kafka_volume; then
    check_unused_volumes "${unmounted[0]}"
    return
  fi
  local fault="log.dirs has ${unmounted[*]}, which is on no volume and is deleted with the container"
  for path in "${paths[@]}"; do
    if data_at "$path" >/dev/null; then
      warn "$fault. The volume at $volume is not used for it; stop the broker and move the data to a volume."
      return
    fi
  done
  [ ${#paths[@]} -eq 1 ] || refuse "$fault. Name only folders on volumes, such as $folder."
  check_volume
  check_unused_volumes "$folder"
  warn "$fault; the data is kept in $folder instead, on the volume at $volume."
  use_folder "$folder"
}

# Prints the folders that the broker will use, with commas between.
data_folders() {
  local named
  named=$(folder_setting log.dirs)
  named=${named:-$(folder_setting log.dir)}
  printf '%s' "${named:-$PWD/barnabas-data}"
}

print_data_folders() {
  local path paths place
  IFS=, read -ra paths <<<"$(data_folders)"
  for path in "${paths[@]}"; do
    read -r path <<<"$path"
    [ -n "$path" ] || continue
    place=$(readlink -m -- "$path" || true)
    if [[ $path = *'${'* ]]; then
      place='a reference that the broker resolves'
    elif [ -n "$(volume_of "$place" lasting)" ]; then
      place="on the volume at $(volume_of "$place")"
    elif [ -n "$(volume_of "$place")" ]; then
      place='on a temporary volume (anonymous or emptyDir)'
    else
      place='on no volume'
    fi
    printf 'Data folder: %s, %s\n' "$path" "$place" >&2
  done
}

# Prints the folder of an earlier start that named none; fails if there is none.
existing_data() {
  if [ -z "$(setting log.dirs)" ] && data_at "$PWD/barnabas-data"; then return; fi
  data_at "$own"
}

# Data that exists stays where it is. New data goes to another image's volume rather than to the anonymous volume at
# /var/lib/barnabas, which is lost with the container.
choose_data_folder() {
  local named folder volume data
  named=$(folder_setting log.dirs)
  if [ "$named" = "$own" ] && [ "$(settings='' setting log.dirs)" = '' ] && [ "$settings" -ef "$image_settings" ]; then
    named=
  elif [ -z "$named" ]; then
    named=$(folder_setting log.dir)
  fi
  # Barnabas 0.2 did not read Bitnami's file.
  if [[ $settings = *bitnami/* || $settings = "${KAFKA_MOUNTED_CONF_DIR:-.}"/* ]] && [ -e "$own/barnabas.identity" ] &&
    [ -z "$(settings='' setting log.dirs)" ]; then
    named=
  fi
  if [ -n "$named" ]; then
    check_named_folders "$named"
  elif data=$(existing_data); then
    [ "$(data_folders)" = "$data" ] || use_folder "$data"
    if [ -z "$(volume_of "$data" lasting)" ] && find_kafka_volume; then
      warn "the data is in $data, not on the volume at $volume, and is lost with the container:" \
        "stop the broker, copy the content of $data to $folder, and set KAFKA_LOG_DIRS=$folder."
    else
      check_unused_volumes "$data"
    fi
  elif find_kafka_volume; then
    check_volume
    check_unused_volumes "$folder"
    use_folder "$folder"
  else
    check_unused_volumes "$(data_folders)"
  fi
}
