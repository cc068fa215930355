package io.sluice.tenantmanager.control.limits;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A named set of rate limits and quotas. Each tenant has one plan, whose limits it may override. */
public record Plan(String name, LimitSettings limits) {
    /** The plan of a tenant that names none. */
    public static final String DEFAULT = "standard";

    private static final long MB = 1_000_000;
    /** The largest SQS message: 1 MiB, plus space for its ids and metadata. */
    private static final long LARGEST_OF_SQS = (1 << 20) + (64 << 10);

    /**
     * Returns the plans with which every control shard starts. No log entry creates them, so nodes with different
     * values would diverge. Changing them therefore needs a new format version.
     */
    public static List<Plan> predefined() {
        return List.of(
                new Plan("free", free()), new Plan(DEFAULT, standard()), new Plan("unlimited", LimitSettings.NONE));
    }

    private static LimitSettings free() {
        return plan(
                new Amount(200, 4_000),
                Map.of(
                        LimitName.PUBLISH_MESSAGES, new Amount(100, 200),
                        LimitName.PUBLISH_BYTES, Amount.rate(MB),
                        LimitName.DELIVER_MESSAGES, new Amount(200, 400),
                        LimitName.DELIVER_BYTES, Amount.rate(2 * MB),
                        LimitName.CONNECTIONS, Amount.quota(10),
                        LimitName.QUEUES, Amount.quota(10),
                        LimitName.GROUPS, Amount.quota(2),
                        LimitName.STORAGE_BYTES, Amount.quota(100 * MB),
                        LimitName.MESSAGE_BYTES, Amount.quota(262_144),
                        LimitName.UNACKED_MESSAGES, Amount.quota(1_000)));
    }

    private static LimitSettings standard() {
        return plan(
                new Amount(2_000, 40_000),
                Map.of(
                        LimitName.PUBLISH_MESSAGES, new Amount(5_000, 10_000),
                        LimitName.PUBLISH_BYTES, Amount.rate(20 * MB),
                        LimitName.DELIVER_MESSAGES, new Amount(10_000, 20_000),
                        LimitName.DELIVER_BYTES, Amount.rate(40 * MB),
                        LimitName.CONNECTIONS, Amount.quota(1_000),
                        LimitName.QUEUES, Amount.quota(1_000),
                        LimitName.GROUPS, Amount.quota(50),
                        LimitName.STORAGE_BYTES, Amount.quota(10_000 * MB),
                        LimitName.MESSAGE_BYTES, Amount.quota(LARGEST_OF_SQS),
                        LimitName.UNACKED_MESSAGES, Amount.quota(100_000)));
    }

    /** @param operations its burst allows all clients to reconnect at once, each with many producers and consumers */
    private static LimitSettings plan(Amount operations, Map<LimitName, Amount> others) {
        TreeMap<LimitName, Amount> amounts = new TreeMap<>(others);
        amounts.put(LimitName.OPERATIONS, operations);
        return new LimitSettings(amounts, null);
    }
}
