package io.rotamq.storage.cold;

import java.util.function.ToLongFunction;

/**
 * The two fields that give a log's age and size from its first and last record, without a scan.
 *
 * @param time when a record was stored, in milliseconds since 1970
 * @param position the bytes of all earlier records of its log
 */
public record RecordFormat(ToLongFunction<byte[]> time, ToLongFunction<byte[]> position) {}
