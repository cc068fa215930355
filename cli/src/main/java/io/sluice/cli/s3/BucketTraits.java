package io.sluice.cli.s3;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;

/**
 * What a bucket does with objects that are deleted or old. A key for backups often may not read the bucket's settings,
 * so a fresh object is asked too. A question that the store refuses counts as a no.
 *
 * @param freshKey an object that was just written
 */
record BucketTraits(S3Client client, String bucket, String freshKey) {
    boolean hasVersions() {
        return holds(() ->
                        !Objects.requireNonNullElse(fresh().versionId(), "null").equals("null"))
                || holds(() ->
                        client.getBucketVersioning(get -> get.bucket(bucket)).status() != null);
    }

    boolean expiresVersionsBelow(String prefix) {
        return holds(() -> client.getBucketLifecycleConfiguration(get -> get.bucket(bucket)).rules().stream()
                .anyMatch(rule -> rule.status() == ExpirationStatus.ENABLED
                        && rule.noncurrentVersionExpiration() != null
                        // A deleted file has one version, which such a rule would keep.
                        && rule.noncurrentVersionExpiration().newerNoncurrentVersions() == null
                        && covers(rule, prefix)));
    }

    // Stores still answer with the rule's own prefix, which the SDK deprecates.
    @SuppressWarnings("deprecation")
    private static boolean covers(LifecycleRule rule, String prefix) {
        LifecycleRuleFilter filter = rule.filter();
        if (filter != null
                && (filter.and() != null
                        || filter.tag() != null
                        || filter.objectSizeGreaterThan() != null
                        || filter.objectSizeLessThan() != null)) {
            return false;
        }
        String start = filter == null || filter.prefix() == null ? rule.prefix() : filter.prefix();
        return start == null || prefix.startsWith(start);
    }

    boolean locksNewObjects() {
        return holds(() -> fresh().objectLockRetainUntilDate() != null) || holds(this::hasDefaultRetention);
    }

    private boolean hasDefaultRetention() {
        ObjectLockConfiguration lock =
                client.getObjectLockConfiguration(get -> get.bucket(bucket)).objectLockConfiguration();
        return lock != null && lock.rule() != null && lock.rule().defaultRetention() != null;
    }

    private HeadObjectResponse fresh() {
        return client.headObject(head -> head.bucket(bucket).key(freshKey));
    }

    private static boolean holds(BooleanSupplier question) {
        try {
            return question.getAsBoolean();
        } catch (SdkException refused) {
            return false;
        }
    }
}
