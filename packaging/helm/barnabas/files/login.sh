# Writes the first user, and its client properties for SQL, Connect and commands in the pod. /run/barnabas is in memory.
# The arguments are further users whose passwords are checked.
write_login() {
  local user password
  [ -d /etc/barnabas-passwords ] || return 0
  for user in "$@" admin; do
    password=$(<"/etc/barnabas-passwords/$user-password")
    if [[ -z $password || $password = *[\"\\[:space:]]* || $password = *\$\{* ]]; then
      echo "barnabas: $user-password in security.passwordSecret is empty, or has a space, \", \\ or \${" >&2
      exit 1
    fi
  done
  (
    umask 077
    echo "SCRAM-SHA-512=[name=admin,password=\"$password\"]" >/run/barnabas/users
    printf '%s\n' security.protocol=SASL_SSL sasl.mechanism=SCRAM-SHA-512 \
      ssl.truststore.type=PEM ssl.truststore.location=/etc/barnabas-tls/ca.crt \
      "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"$password\";" \
      >/run/barnabas/admin.properties
  )
}
