package io.rotamq.storage.cold;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** Objects in an S3-compatible bucket. Creating it makes no request. */
public final class S3ObjectStore implements ObjectStore {
    /** An upload gets extra time for its size, at this many bytes per second. */
    private static final int MIN_UPLOAD_RATE = 64 << 10;

    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final S3Client client;
    private final Bucket bucket;
    private final Duration timeout;

    /**
     * Where the objects are.
     *
     * @param prefix put before every key; empty or ending in a slash
     * @param endpoint null for Amazon S3
     */
    public record Bucket(String name, String prefix, @Nullable URI endpoint, String region) {}

    /** A static access key. */
    public record Credentials(String accessKey, String secretKey) {
        @Override
        public String toString() {
            return "Credentials[hidden]";
        }
    }

    /**
     * Creates the client.
     *
     * @param credentials null for the AWS SDK's default provider chain
     * @param timeout of one call, including its retries
     */
    public S3ObjectStore(Bucket bucket, @Nullable Credentials credentials, Duration timeout) {
        this.bucket = bucket;
        this.timeout = timeout;
        this.client =
                builder(bucket, timeout)
                        .credentialsProvider(
                                credentials == null
                                        ? DefaultCredentialsProvider.builder().build()
                                        : StaticCredentialsProvider.create(
                                                AwsBasicCredentials.create(
                                                        credentials.accessKey(),
                                                        credentials.secretKey())))
                        .build();
    }

    private static S3ClientBuilder builder(Bucket bucket, Duration timeout) {
        ProxyConfiguration proxy =
                ProxyConfiguration.builder().useEnvironmentVariablesValues(false).build();
        ProfileFile noProfiles = ProfileFile.aggregator().build();
        S3ClientBuilder builder =
                S3Client.builder()
                        .region(Region.of(bucket.region()))
                        .defaultsMode(DefaultsMode.STANDARD)
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(timeout)
                                        .socketTimeout(timeout)
                                        .proxyConfiguration(proxy))
                        .overrideConfiguration(
                                all -> all.apiCallTimeout(timeout).defaultProfileFile(noProfiles))
                        // Not every compatible server has trailing checksums; uploads use MD5.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        URI endpoint = bucket.endpoint();
        return endpoint == null ? builder : builder.endpointOverride(endpoint).forcePathStyle(true);
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        Duration limit = timeout.plusSeconds(content.length / MIN_UPLOAD_RATE);
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(bucket.name())
                        .key(bucket.prefix() + key)
                        .contentMD5(Md5Utils.md5AsBase64(content))
                        .overrideConfiguration(call -> call.apiCallTimeout(limit))
                        .build();
        // RequestBody.fromBytes would copy the segment.
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(content),
                        content.length,
                        "application/octet-stream");
        try {
            client.putObject(request, body);
        } catch (SdkException | UncheckedIOException e) {
            throw failure(e);
        }
    }

    @Override
    public byte[] get(String key, int position, int length) throws IOException {
        GetObjectRequest request =
                GetObjectRequest.builder()
                        .bucket(bucket.name())
                        .key(bucket.prefix() + key)
                        .range("bytes=" + position + "-" + (position + length - 1))
                        .build();
        try {
            return client.getObjectAsBytes(request).asByteArrayUnsafe();
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(key);
        } catch (S3Exception e) {
            if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                return new byte[0]; // the object ends before the range
            }
            throw failure(e);
        } catch (SdkException | UncheckedIOException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            client.deleteObject(
                    request -> request.bucket(bucket.name()).key(bucket.prefix() + key));
        } catch (NoSuchKeyException _) {
            // Amazon S3 reports success here, but some compatible servers do not.
        } catch (SdkException | UncheckedIOException e) {
            throw failure(e);
        }
    }

    @Override
    public String location() {
        return "the bucket "
                + bucket.name()
                + "/"
                + bucket.prefix()
                + (bucket.endpoint() == null ? "" : " at " + bucket.endpoint());
    }

    private IOException failure(RuntimeException cause) {
        return new IOException("bucket " + bucket.name() + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        client.close();
    }
}
