# Starts the processes behind the script "oml" in this folder, and ends them when the calling shell exits.
#   source tests/OrleansMl.WarmCli/start.sh ABSOLUTE_FOLDER     from the repository's root
export OML_WARM_CLI=$PWD/tests/OrleansMl.WarmCli/oml OML_WARM_HOSTS=$1 OML_WARM_SETTINGS="${TZ:-} ${SSL_CERT_FILE:-} ${OML_PORTABLE:-}"
trap 'kill $(cat "$OML_WARM_HOSTS"/*/pid)' EXIT

for host in "$OML_WARM_HOSTS"/{1,2,3}; do
    mkdir -p "$host"
    mkfifo "$host"/{requests,codes}
    # Opened for both reading and writing, the pipes stay open between callers.
    tests/OrleansMl.WarmCli/bin/Release/net11.0/OrleansMl.WarmCli "$host/busy" <>"$host/requests" 1<>"$host/codes" 2>"$host/log" &
    echo $! >"$host/pid"
done
