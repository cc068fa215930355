package io.sluice.sqs;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.benchmark.drivers.SqsSdk;
import io.sluice.local.LocalCluster;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.SqsClientBuilder;

/**
 * What an application changes to use Sluice instead of Amazon SQS.
 *
 * @param endpoint the HTTP port of a node
 */
record SqsAccess(URI endpoint, String accessKeyId, String secret) {

    /** A new tenant with the queue groups {@code jobs} and {@code other}, and a key that may do everything. */
    static SqsAccess make(LocalCluster cluster, String tenant) throws IOException {
        return make(cluster, tenant, "publish:*/*", "consume:*/*", "manage:*/*");
    }

    /** Outlasts an election. An attempt that got 503 may have made its key, so each has a name of its own. */
    static SqsAccess make(LocalCluster cluster, String tenant, String... permissions) throws IOException {
        String keyName = "sdk" + permissions.length;
        AtomicInteger attempts = new AtomicInteger();
        return Eventually.answered(() -> {
            int attempt = attempts.getAndIncrement();
            return makeOnce(cluster, tenant, attempt == 0 ? keyName : keyName + "-" + attempt, permissions);
        });
    }

    private static SqsAccess makeOnce(LocalCluster cluster, String tenant, String keyName, String... permissions)
            throws IOException {
        JsonArray groups = JsonArray.of(new JsonObject().put("name", "jobs"), new JsonObject().put("name", "other"));
        String path = "/v1/tenants/" + tenant;
        cluster.node(0)
                .admin(
                        "PUT",
                        path,
                        new JsonObject()
                                .put("plan", "unlimited")
                                .put("groups", groups)
                                .encode());
        JsonObject key = new JsonObject()
                .put("name", keyName)
                .put("permissions", JsonArray.of((Object[]) permissions))
                .put("signing", new JsonObject().put("group", "jobs"));
        JsonObject made = new JsonObject(cluster.node(0).admin("POST", path + "/keys", key.encode()));
        return new SqsAccess(
                URI.create(cluster.node(0).http()),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
    }

    SqsAccess withSecret(String other) {
        return new SqsAccess(endpoint, accessKeyId, other);
    }

    SqsClient client() {
        return client(endpoint, Region.EU_WEST_1);
    }

    SqsClient client(URI address, Region region) {
        return builder().endpointOverride(address).region(region).build();
    }

    SqsClientBuilder builder() {
        return SqsSdk.builder(new SqsCredentials(endpoint, accessKeyId, secret));
    }
}
