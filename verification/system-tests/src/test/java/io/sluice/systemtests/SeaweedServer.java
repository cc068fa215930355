package io.sluice.systemtests;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.local.FreePorts;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** SeaweedFS as an S3 server on loopback, with the bucket {@code vault}. */
final class SeaweedServer implements AutoCloseable {
    private static final Path WEED =
            Path.of("../../target/tools/seaweedfs/bin/weed").toAbsolutePath();
    private static final String KEY = "test-key";
    private static final String SECRET = "test-secret";

    final int port;
    private final Process process;
    private final S3Client client;

    SeaweedServer(Path dir) throws IOException {
        assumeTrue(Files.exists(WEED), "SeaweedFS is missing: run build/tools.sh");
        Files.writeString(Files.createDirectories(dir).resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "List", "Write"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEY, SECRET));
        List<String> command = new ArrayList<>(List.of(
                WEED.toString(),
                "server",
                "-dir=" + dir,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        List<String> parts = List.of("s3", "master", "volume", "filer");
        List<Integer> ports = FreePorts.choose(2 * parts.size());
        for (int i = 0; i < parts.size(); i++) {
            command.add("-" + parts.get(i) + ".port=" + ports.get(2 * i));
            command.add("-" + parts.get(i) + ".port.grpc=" + ports.get(2 * i + 1));
        }
        port = ports.get(0);
        client = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .forcePathStyle(true)
                // As in S3Provider: an upload in signed chunks can be refused here.
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(KEY, SECRET))
                .build();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile());
        builder.environment().clear();
        process = builder.start();
    }

    void awaitBucket() {
        Eventually.succeeds(() -> client.createBucket(create -> create.bucket("vault")));
        Eventually.succeeds(() -> put("ready", "x".repeat(10_000)));
    }

    /** It has versions too. */
    void makeLockedBucket(String name) {
        client.createBucket(create -> create.bucket(name).objectLockEnabledForBucket(true));
        client.putObjectLockConfiguration(put -> put.bucket(name)
                .objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled")
                        .rule(rule -> rule.defaultRetention(
                                keep -> keep.mode("GOVERNANCE").days(1)))));
    }

    /** Returns its ETag. */
    String put(String key, String text) {
        return client.putObject(put -> put.bucket("vault").key(key), RequestBody.fromString(text))
                .eTag();
    }

    /** For a client of this server, or of a relay before it. */
    static Map<String, String> environment(int port) {
        return Map.of(
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + port,
                "AWS_ACCESS_KEY_ID",
                KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET);
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
