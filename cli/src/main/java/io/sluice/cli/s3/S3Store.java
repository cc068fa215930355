package io.sluice.cli.s3;

import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupStore;
import io.sluice.archive.Fingerprint;
import io.sluice.archive.StoreLease;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.utils.Md5Utils;
import software.amazon.awssdk.utils.StringUtils;

/**
 * Backups in a bucket. Each file is one PUT, so an interrupted upload leaves nothing.
 *
 * @param prefix empty, or with a slash at its end
 */
record S3Store(S3Client client, String bucket, String prefix) implements BackupStore {
    private static final String SHA256 = "sha256";

    /** How the stores of Tencent, Alibaba, Huawei and Volcengine refuse a bucket in the path. */
    private static final Set<String> WANTS_VIRTUAL_HOST = Set.of(
            "PathStyleDomainForbidden", "SecondLevelDomainForbidden", "VirtualHostDomainRequired", "InvalidPathAccess");

    @Override
    public String describe(String name) {
        return "s3://" + bucket + "/" + prefix + name;
    }

    @Override
    public SortedMap<String, Instant> list(String folder) throws IOException {
        String start = prefix + folder;
        return call("list", folder, () -> {
            SortedMap<String, Instant> found = new TreeMap<>();
            for (ListObjectsV2Response page : client.listObjectsV2Paginator(
                    list -> list.bucket(bucket).prefix(start).delimiter("/"))) {
                // Pruning by a part of the manifests would delete files that the others need.
                if (Boolean.TRUE.equals(page.isTruncated()) && StringUtils.isEmpty(page.nextContinuationToken())) {
                    throw SdkClientException.create("the listing is cut off, and names no next page");
                }
                page.contents().forEach(file -> found.put(file.key().substring(start.length()), file.lastModified()));
                page.commonPrefixes()
                        .forEach(inner -> found.put(inner.prefix().substring(start.length()), Instant.EPOCH));
            }
            // The object by which consoles show an empty folder.
            found.remove("");
            return found;
        });
    }

    @Override
    public InputStream open(String name) throws IOException {
        return call(
                "read", name, () -> client.getObject(get -> get.bucket(bucket).key(prefix + name)));
    }

    /** Trusts the store with what it has confirmed, since a download of everything would make no backup incremental. */
    @Override
    public boolean has(String name, Fingerprint content) throws IOException {
        try {
            HeadObjectResponse found = call(
                    "read",
                    name,
                    () -> client.headObject(head -> head.bucket(bucket).key(prefix + name)));
            // Stores differ in the case of the names of metadata.
            return Objects.equals(found.contentLength(), content.bytes())
                    && found.metadata().containsValue(content.sha256());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Through a temporary file, from which a failed upload is repeated. */
    @Override
    public void put(String name, Fingerprint expected, Content content) throws IOException {
        Path draft = Files.createTempFile("sluice-backup", ".part");
        draft.toFile().deleteOnExit();
        try {
            try (OutputStream out = Files.newOutputStream(draft)) {
                content.writeTo(out);
                out.flush();
                expected.check(draft);
            } catch (IOException e) {
                throw new IOException(
                        "cannot write " + expected.bytes() + " bytes to " + draft + " (" + e.getMessage()
                                + "): check the free space there",
                        e);
            }
            upload(
                    name,
                    RequestBody.fromFile(draft),
                    Md5Utils.md5AsBase64(draft.toFile()),
                    Map.of(SHA256, expected.sha256()));
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    @Override
    public void touch(String name) throws IOException {
        upload(name, RequestBody.empty(), Md5Utils.md5AsBase64(new byte[0]), Map.of());
    }

    private void upload(String name, RequestBody body, String md5, Map<String, String> metadata) throws IOException {
        call(
                "write",
                name,
                () -> client.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + name)
                                .contentMD5(md5)
                                .metadata(metadata),
                        body));
    }

    @Override
    public void delete(String name) throws IOException {
        call(
                "delete",
                name,
                () -> client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
    }

    @Override
    public WriteLock lock() throws IOException {
        touch(BackupFolder.MARKER);
        return StoreLease.take(this);
    }

    @Override
    public boolean keepsDeletedFiles() {
        return traits().hasVersions() && !traits().expiresVersionsBelow(prefix + BackupFolder.OBJECTS);
    }

    @Override
    public boolean locksFiles() {
        return traits().locksNewObjects();
    }

    private BucketTraits traits() {
        return new BucketTraits(client, bucket, prefix + BackupFolder.MARKER);
    }

    private <T> T call(String verb, String name, Supplier<T> request) throws IOException {
        String failed = "cannot " + verb + " " + describe(name);
        try {
            return request.get();
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(
                    describe(name), null, e.awsErrorDetails().errorCode());
        } catch (AwsServiceException e) {
            String code = Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "no code");
            String remedy = WANTS_VIRTUAL_HOST.contains(code)
                    ? "this store needs the bucket in the host name: set " + S3Provider.ADDRESSING + "=virtual"
                    : remedy(e.statusCode());
            throw new IOException("%s (HTTP %d, %s): %s".formatted(failed, e.statusCode(), code, remedy), e);
        } catch (SdkException | UncheckedIOException e) {
            throw new IOException(failed + " (" + e.getMessage() + "): " + remedy(e), e);
        }
    }

    /** The SDK has no class of exception for missing credentials. */
    private static String remedy(RuntimeException failure) {
        return String.valueOf(failure.getMessage()).startsWith("Unable to load credentials")
                ? "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; renew a session of single sign-on"
                        + " with `aws sso login`"
                : "check AWS_ENDPOINT_URL, " + S3Provider.ADDRESSING + ", the network and the credentials";
    }

    private static String remedy(int status) {
        return switch (status) {
            case 401, 403 -> "check the credentials, their rights on the bucket, and this machine's clock";
            case 404 -> "create the bucket, or check its name, AWS_ENDPOINT_URL and " + S3Provider.ADDRESSING;
            case 301, 307, 400 -> "check AWS_REGION and AWS_ENDPOINT_URL";
            default -> "check the store, and run the command again";
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
