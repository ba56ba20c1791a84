/* Connects as firmware on mbedTLS does: mbedtls-device HOST PORT CA CERTIFICATE KEY.
 * Exits with 0 once the broker has accepted its CONNECT. */
#include <stdio.h>
#include <stdlib.h>

#include <mbedtls/ctr_drbg.h>
#include <mbedtls/entropy.h>
#include <mbedtls/error.h>
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>
#include <mbedtls/version.h>

static void require(int result, const char *step) {
    if (result < 0) {
        char cause[200];
        mbedtls_strerror(result, cause, sizeof cause);
        fprintf(stderr, "%s: %s\n", step, cause);
        exit(1);
    }
}

int main(int count, char **arguments) {
    static const unsigned char connect[] = {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 1, 'm'};
    unsigned char connack[4];
    mbedtls_entropy_context entropy;
    mbedtls_ctr_drbg_context random;
    mbedtls_x509_crt ca, certificate;
    mbedtls_pk_context key;
    mbedtls_ssl_config config;
    mbedtls_ssl_context tls;
    mbedtls_net_context socket;
    int received;

    if (count != 6) {
        return 2;
    }
    mbedtls_entropy_init(&entropy);
    mbedtls_ctr_drbg_init(&random);
    mbedtls_x509_crt_init(&ca);
    mbedtls_x509_crt_init(&certificate);
    mbedtls_pk_init(&key);
    mbedtls_ssl_config_init(&config);
    mbedtls_ssl_init(&tls);
    mbedtls_net_init(&socket);

    require(mbedtls_ctr_drbg_seed(&random, mbedtls_entropy_func, &entropy, NULL, 0), "seed");
    require(mbedtls_x509_crt_parse_file(&ca, arguments[3]), "CA");
    require(mbedtls_x509_crt_parse_file(&certificate, arguments[4]), "certificate");
#if MBEDTLS_VERSION_MAJOR < 3
    require(mbedtls_pk_parse_keyfile(&key, arguments[5], NULL), "key");
#else
    require(mbedtls_pk_parse_keyfile(&key, arguments[5], NULL, mbedtls_ctr_drbg_random, &random), "key");
#endif
    require(mbedtls_ssl_config_defaults(&config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM,
                                        MBEDTLS_SSL_PRESET_DEFAULT), "defaults");
    mbedtls_ssl_conf_rng(&config, mbedtls_ctr_drbg_random, &random);
    mbedtls_ssl_conf_authmode(&config, MBEDTLS_SSL_VERIFY_REQUIRED);
    mbedtls_ssl_conf_ca_chain(&config, &ca, NULL);
    require(mbedtls_ssl_conf_own_cert(&config, &certificate, &key), "own certificate");
    require(mbedtls_ssl_setup(&tls, &config), "setup");
    require(mbedtls_ssl_set_hostname(&tls, arguments[1]), "host name");

    require(mbedtls_net_connect(&socket, arguments[1], arguments[2], MBEDTLS_NET_PROTO_TCP), "connect");
    mbedtls_ssl_set_bio(&tls, &socket, mbedtls_net_send, mbedtls_net_recv, NULL);
    require(mbedtls_ssl_handshake(&tls), "handshake");
    require(mbedtls_ssl_write(&tls, connect, sizeof connect), "CONNECT");
    received = mbedtls_ssl_read(&tls, connack, sizeof connack);
    require(received, "CONNACK");
    return received == 4 && connack[0] == 0x20 && connack[3] == 0 ? 0 : 1;
}
