package io.rotamq.config.settings;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where the cold tier keeps its objects. */
public sealed interface ColdLocation {
    /** A directory, usually on another volume. */
    record Directory(Path path) implements ColdLocation {}

    /**
     * An S3-compatible bucket.
     *
     * @param prefix empty or ending in a slash
     * @param endpoint null for Amazon S3
     * @param accessKey empty for the AWS SDK's default credentials chain
     */
    record S3(
            String bucket,
            String prefix,
            @Nullable URI endpoint,
            String region,
            String accessKey,
            String secretKey)
            implements ColdLocation {
        /** Without the credentials. */
        @Override
        public String toString() {
            return "s3://" + bucket + "/" + prefix;
        }
    }
}
