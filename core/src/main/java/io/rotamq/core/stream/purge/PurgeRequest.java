package io.rotamq.core.stream.purge;

import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of purging a key from a partition.
 *
 * @param origins empty for the records of the key; otherwise the streams and groups whose dead
 *     letters and rejected messages of that key are meant
 * @param end the offset before which it ends; a later one stands for the end of the partition
 * @param rule by which the key is taken from each message; null for the key that it was stored with
 * @param dryRun whether it only counts
 */
public record PurgeRequest(
        String key,
        List<LetterOrigin> origins,
        long from,
        long end,
        @Nullable RoutingKey rule,
        boolean dryRun) {

    public Encoder writeTo(Encoder out) {
        out.text(key)
                .list(origins, each -> out.text(each.name()))
                .number(from)
                .number(end)
                .text(rule == null ? "" : RoutingKeyText.of(rule));
        origins.forEach(each -> out.number(each.from()).number(each.until()));
        return out.flag(dryRun);
    }

    public static PurgeRequest read(Decoder in) {
        String key = in.text();
        List<String> names = in.list(in::text);
        long from = in.number();
        long end = in.number();
        RoutingKey rule = RoutingKeyText.parse(in.text());
        List<LetterOrigin> origins = new ArrayList<>();
        for (String name : names) {
            origins.add(new LetterOrigin(name, in.number(), in.number()));
        }
        return new PurgeRequest(key, origins, from, end, rule, in.flag());
    }
}
