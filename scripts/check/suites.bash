#!/usr/bin/env bash
# The suites of ./check, in the order in which they start. The root pom says which tests each one has.
# shellcheck disable=SC2034 # read by the scripts that source this
suites=()
declare -A tier load summary needs

# suite NAME TIER LOAD SUMMARY [REQUIREMENT...]
#   TIER         default runs in ./check, rest in ./check --all too, and release in ./check --full too
#   LOAD         how many JVMs it keeps busy; 0 starts it at once, and $capacity makes it run alone
#   REQUIREMENT  a name that scripts/install/requirements knows
suite() {
    suites+=("$1")
    tier[$1]=$2 load[$1]=$3 summary[$1]=$4 needs[$1]=${*:5}
}

contains() {
    [[ " ${*:2} " == *" $1 "* ]]
}

describe() {
    local name
    for name; do
        printf '   %-14s %s\n' "$name" "${summary[$name]}"
    done
}

# Tests spend much of their time waiting, so this many JVMs share two cores.
capacity=4
cluster=(etcd-server etcd-client mosquitto-clients openssl python3)
namespaces=(util-linux mount iproute2)

suite unit default 2 "the simulations, and the unit tests of the modules below the server"
suite broker default 2 "the server's unit tests, and a broker over real sockets"
suite pool default 0 "the README's pool, while its processes are killed"
suite cluster rest 1 "etcd, links, and three nodes that fail" "${cluster[@]}" mqtt.js newer-etcd
suite lint rest 1 "static analysis, format and limits of all code; the site" shellcheck javascript-tools python-tools
suite workers rest 2 "the runner, the Java library and the examples" \
    "${cluster[@]}" "${namespaces[@]}" mosquitto postgresql pgbouncer curl mqtt.js python-tools python-frameworks
suite admin rest 2 "the admin API, the commands and the alerts" "${cluster[@]}" libfaketime curl prometheus
suite recovery rest 2 "cluster folders, backups and disaster recovery" "${cluster[@]}"
suite replication rest 2 "Raft groups and replicated brokers" "${cluster[@]}"
suite compatibility rest 2 "the data and interfaces of earlier releases" "${cluster[@]}" postgresql libfaketime
suite durability rest 2 "kills, restarts, and full or failing disks" "${cluster[@]}" "${namespaces[@]}" mqtt.js
suite access rest 2 "TLS, logins and access rules" "${cluster[@]}" mosquitto haproxy gcc libc6-dev libmbedtls-dev
suite clients rest 2 "third-party clients, plain groups, bench and qualify" mosquitto mosquitto-clients openssl mqtt.js
suite bridges rest 2 "bridges to Mosquitto and other brokers" "${cluster[@]}" "${namespaces[@]}" mosquitto libfaketime
suite browser rest 2 "the dashboard in Chromium" "${cluster[@]}" chromium-headless-shell mqtt.js
suite outputs rest 2 "PostgreSQL and Kafka" "${cluster[@]}" postgresql pgbouncer
suite distribution rest 2 "the launcher, the tutorial and the Java example" \
    "${cluster[@]}" mosquitto postgresql curl dpkg helm
suite architecture rest 1 "the rules for modules, packages, names and suites"
suite cold-tier rest 1 "the cold tier on a real S3 server" seaweedfs
# It counts deliveries, which a link that times out under load repeats.
suite contract rest $capacity "every kind of group, standalone and on three nodes" "${cluster[@]}"
# Its commands have one second to stop when a lease ends.
suite faults rest $capacity "fault injection and the benchmarks' harness" "${cluster[@]}" "${namespaces[@]}" mosquitto libfaketime curl
# One test compares durations, and Lincheck is many times slower on a busy machine.
suite timed rest $capacity "large numbers, races between threads, and the archive's start" mosquitto-clients
suite packages release $capacity "the Debian package, the image and the chart; not in --all" \
    root "${cluster[@]}" "${namespaces[@]}" curl dpkg qemu-user buildah mmdebstrap systemd python3-yaml kubernetes-tools
