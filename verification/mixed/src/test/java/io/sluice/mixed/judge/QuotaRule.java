package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Quotas hold. The third exception allows an excess between two reports, and one from before the quota was lowered or
 * from an operator's undeletion. So it judges a key's operation that follows a report, by what that operation adds.
 */
final class QuotaRule {
    private static final List<String> QUOTAS = List.of("storageBytes", "queues", "groups");
    /** Without a report by then, the next operation is not judged. */
    private static final Duration REPORT = Duration.ofSeconds(3);

    private final Nodes nodes;
    private final Tenant tenant;
    private boolean reported;
    private long evictableBytes;

    QuotaRule(Nodes nodes, Tenant tenant) {
        this.nodes = nodes;
        this.tenant = tenant;
    }

    private static long use(Census census, String quota) {
        return switch (quota) {
            case "queues" -> census.queues().size();
            case "groups" -> census.view().getLong("groupCount", 0L);
            default ->
                census.queues().values().stream()
                        .mapToLong(queue -> queue.figure("bytes"))
                        .sum();
        };
    }

    private static long copiedBytes(Census census) {
        return census.queues().entrySet().stream()
                .filter(queue -> queue.getKey().group().equals(ShareRule.GROUP))
                .mapToLong(queue -> queue.getValue().figure("bytes"))
                .sum();
    }

    /** Waits until all nodes know the use that the census shows. */
    void awaitReport(Census census) {
        reported = QUOTAS.stream().anyMatch(quota -> census.quota(quota) < Long.MAX_VALUE)
                && Eventually.holdsWithin(
                        REPORT, () -> IntStream.range(0, nodes.count()).allMatch(node -> knows(node, census)));
    }

    private boolean knows(int node, Census census) {
        JsonObject usage = nodes.read(node, tenant.path() + "/usage").getJsonObject("usage", new JsonObject());
        evictableBytes = usage.getJsonObject("storageBytes", new JsonObject()).getLong("evictable", 0L);
        return QUOTAS.stream()
                .filter(quota -> census.quota(quota) < Long.MAX_VALUE)
                .allMatch(quota -> usage.getJsonObject(quota, new JsonObject()).getLong("used", -1L)
                        == use(census, quota) - exempt(quota));
    }

    /** Returns the part of the use that does not count towards the quota. */
    private long exempt(String quota) {
        return quota.equals("storageBytes") ? evictableBytes : 0;
    }

    /** Whether the next operation will be judged. */
    boolean reported() {
        return reported;
    }

    /** @param publishes it may cross the quota of storage, since it does so between two reports */
    void check(Operation operation, boolean publishes, Census before, Census now) {
        // A commit only moves bytes into a queue. They have counted since the message was prepared.
        boolean judged = reported
                && !operation.key().equals(Operation.OPERATOR)
                && !operation.name().matches("commit|checkBack");
        reported = false;
        for (String quota : judged ? QUOTAS : List.<String>of()) {
            long limit = Math.max(before.quota(quota), now.quota(quota));
            long from = use(before, quota) - exempt(quota);
            // A link copies in the background, and may cross the quota as a publisher does.
            long copied = quota.equals("storageBytes") ? Math.max(0, copiedBytes(now) - copiedBytes(before)) : 0;
            long to = use(now, quota) - copied - exempt(quota);
            if (to > limit && to > from && (from > limit || !publishes || !quota.equals("storageBytes"))) {
                throw Finding.suspected(
                        Finding.Rule.QUOTAS,
                        "%s takes %s from %d to %d, and the quota is %d"
                                .formatted(operation.name(), quota, from, to, limit));
            }
        }
    }

    static void checkSize(String body, Census census) {
        if (body.length() > census.quota("messageBytes")) {
            throw Finding.suspected(
                    Finding.Rule.QUOTAS,
                    body.length() + " bytes are confirmed, and messageBytes is " + census.quota("messageBytes"));
        }
    }
}
