#!/bin/sh
# Writes the certificates, keys, service files and password files of LibpqIT into the working directory.
set -eu
umask 077
curve="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"

root() {
    # shellcheck disable=SC2086
    openssl req -x509 $curve -subj "/CN=$1" -keyout "$1.key" -out "$1.crt"
}

# NAME ISSUER COMMON-NAME KEY-OPTIONS [EXTENSION]
issue() {
    # shellcheck disable=SC2086
    openssl req -x509 $4 -CA "$2.crt" -CAkey "$2.key" -subj "/CN=$3" -keyout "$1.key" -out "$1.crt" \
        -addext basicConstraints=CA:FALSE ${5:+-addext "$5"}
}

root ca
root other
issue server ca common.test "$curve" 'subjectAltName=DNS:localhost,DNS:*.db.test,IP:127.0.0.1'
issue ec ca certified "$curve"
issue rsa ca certified "-newkey rsa:2048 -nodes -days 2"
cat other.crt ca.crt >both.crt
openssl pkey -in rsa.key -traditional -out pkcs1.key
openssl pkey -in ec.key -traditional -out sec1.key
openssl pkey -in rsa.key -traditional -aes128 -passout pass:phrase -out encrypted.key
openssl pkcs8 -topk8 -in rsa.key -nocrypt -outform DER -out der.key
openssl pkcs8 -topk8 -in rsa.key -passout pass:phrase -outform DER -out encrypted.pk8
openssl pkcs12 -export -in rsa.crt -inkey rsa.key -passout pass:phrase -out bundle.p12

printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=2\n' >ca.cnf
: >index
authority="openssl ca -config ca.cnf -cert ca.crt -keyfile ca.key"
$authority -gencrl -out empty.crl
$authority -revoke server.crt
mkdir crls
$authority -gencrl -out crls/revoked.crl
openssl rehash crls

mkdir -p empty wrong/.postgresql home/.postgresql system
cp other.crt wrong/.postgresql/root.crt
cp ca.crt home/.postgresql/root.crt
cp ec.crt home/.postgresql/postgresql.crt
cp sec1.key home/.postgresql/postgresql.key

cat >home/.pgpass <<'END'
# A comment
\*:*:*:guarded:wrong
127.0.0.1:*:berlin:guarded:wrong
127.0.0.1:*:*:guarded:p\:a\\ss
localhost:*:*:guarded:p\:a\\ss
*:*:*:*:wrong
END
cat >home/.pg_service.conf <<'END'
# A comment
[meters]
  dbname=berlin
dbname=postgres
application_name=from service

[typo]
ssl_mode=verify-full

[nested]
service=meters
END
printf '[meters]\r\ndbname=postgres\r\n[shared]\r\nuser=tokyo\r\n' >system/pg_service.conf
