# Finds an installed PostgreSQL, and prepares its servers for one run. ../../run reads this file.

# find_postgres: prints the directory of the server's programs. Debian and Red Hat keep them off the PATH.
find_postgres() {
  local directory
  while read -r directory; do
    if [ -x "$directory/initdb" ] && [ -x "$directory/postgres" ]; then realpath "$directory"; return; fi
  done < <(
    if [ -n "${POSTGRES_BIN:-}" ]; then echo "$POSTGRES_BIN"; exit; fi
    pg_config --bindir 2> /dev/null || true
    tr : '\n' <<< "$PATH"
    printf '%s\n' /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /usr/local/pgsql/bin | sort -rV
  )
  return 1
}

# postgres_user: prints the words before a command of PostgreSQL, which refuses to run as root
postgres_user() {
  if [ "$(id -u)" != 0 ]; then echo env; return; fi
  command -v setpriv > /dev/null || fail "as root, PostgreSQL needs setpriv of util-linux; or run as another user" 2
  echo "setpriv --reuid=$(id -u nobody) --regid=$(id -g nobody) --clear-groups"
}

# postgres_place DIRECTORY: prints it, or another on the same disk if it is closed to PostgreSQL's user, as /root is
postgres_place() {
  local place
  for place in "$1" "${TMPDIR:-/tmp}" /var/tmp; do
    if $AS_POSTGRES test -x "$place" && [ "$(stat -Lc %d "$place")" = "$(stat -Lc %d "$1")" ]; then
      realpath "$place"
      return
    fi
  done
  fail "PostgreSQL runs as the user nobody, who cannot enter $1; choose another --out" 2
}

# prepare_postgres DIRECTORY: creates it, with node-0 as the primary. Launch.java starts the servers.
prepare_postgres() (
  umask 077
  chmod go+x "$(dirname "$1")"
  mkdir "$1"
  cd "$1"
  # Without a password, every user of this machine could run programs through the server.
  od -An -N16 -tx1 /dev/urandom | tr -d ' ' > password
  echo "*:*:*:benchmark:$(cat password)" > passfile
  [ "$(id -u)" != 0 ] || chown -R nobody .
  $AS_POSTGRES "$POSTGRES/initdb" -D node-0 -U benchmark --pwfile=password -A scram-sha-256 -E UTF8 --locale=C \
    --no-sync > initdb.log 2>&1 || fail "PostgreSQL's initdb has failed; see $1/initdb.log"
  cat >> node-0/postgresql.conf <<END
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
max_wal_size = 4GB
END
  if [ "$SUITE" = large ]; then
    printf '%s\n' 'shared_buffers = 256MB' 'wal_level = minimal' 'max_wal_senders = 0' >> node-0/postgresql.conf
    return
  fi
  cat >> node-0/postgresql.conf <<END
synchronous_standby_names = 'ANY 1 (*)'
shared_buffers = 512MB
wal_keep_size = 1GB
wal_receiver_status_interval = 1s
END
  for standby in node-1 node-2; do
    $AS_POSTGRES cp -a node-0 $standby
    $AS_POSTGRES touch $standby/standby.signal
  done
)
