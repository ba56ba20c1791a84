package io.rotamq.server.cli.mosquitto;

import java.util.stream.Stream;

/** The options of Mosquitto 2.0, by scope and by what becomes of them. */
enum OptionKind {
    /** Becomes a setting that has no bearing on access. */
    SETTING(
            "allow_duplicate_messages|max_inflight_messages|max_keepalive|max_packet_size|max_queued_(bytes|messages)|message_size_limit|persistence|persistent_client_expiration|retain_available|sys_interval"),
    /** Belongs to the listener above it in the same file. */
    LISTENER(
            "protocol|certfile|keyfile|cafile|capath|crlfile|require_certificate|tls_version|tls_engine|tls_keyform|bind_interface|socket_domain|mount_point|psk_hint|use_(identity|subject)_as_username|use_username_as_clientid|max_connections|max(imum)?_qos|max_topic_alias"),
    /** Belongs to the default listener, wherever it stands. */
    DEFAULT_LISTENER("port|bind_address"),
    /** Global, or with {@code per_listener_settings} of the listener above it. */
    SECURITY("allow_anonymous|password_file|acl_file|(auth_)?plugin"),
    BRIDGE(
            "connection|address(es)?|topic|(bridge|remote|local)_.*|cleansession|clientid|username|password|idle_timeout|keepalive_interval|notification.*|restart_timeout|round_robin|start_type|threshold|try_private"),
    LOG("log_.*|connection_messages|websockets_log_level"),
    STORE("persistence_(file|location)|autosave_.*|store_clean_interval"),
    PROCESS("pid_file|user|memory_limit"),
    /** Has no equivalent, and lets nobody in by its absence. */
    UNSUPPORTED(
            "allow_zero_length_clientid|auto_id_prefix|check_retain_source|max_inflight_bytes|queue_qos0_messages|set_tcp_nodelay|upgrade_outgoing_qos|retry_interval|http_dir|websockets_headers_size|ciphers.*|dhparamfile|psk_file|tls_engine_kpass_sha1|(auth|plugin)_opt_.*|auth_plugin_deny_special_chars"),
    /** May restrict access, for all that is known. */
    OTHER("(?s).*");

    private final String keys;

    OptionKind(String keys) {
        this.keys = keys;
    }

    static OptionKind of(String key) {
        return Stream.of(values()).filter(kind -> key.matches(kind.keys)).findFirst().orElseThrow();
    }
}
