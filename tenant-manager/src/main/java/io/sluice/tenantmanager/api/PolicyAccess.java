package io.sluice.tenantmanager.api;

import static io.sluice.tenantmanager.api.FlowAccess.ANY;

import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Prevents an API key from exceeding its permissions by changing a policy. As in RabbitMQ, a policy applies settings
 * such as a dead-letter exchange to the queues or exchanges whose names match its pattern. It can therefore route
 * messages, so the checks of {@link FlowAccess} apply.
 *
 * <p>The checks ignore the pattern, and assume that a policy may apply to any queue or exchange of its group. Each
 * {@code denied…} method returns the error text of a refusal, or null.
 */
public final class PolicyAccess {
    /** The settings that can make a queue dead-letter messages without a consumer rejecting them. */
    private static final List<PolicyKey> DEAD_LETTER_TRIGGERS = List.of(
            PolicyKey.OVERFLOW,
            PolicyKey.MAX_LENGTH,
            PolicyKey.MAX_LENGTH_BYTES,
            PolicyKey.MESSAGE_TTL,
            PolicyKey.CONSUMER_TIMEOUT,
            PolicyKey.DELIVERY_LIMIT);

    /** The settings by which a policy can stop a queue from dead-lettering, so that removing them can start it. */
    private static final List<PolicyKey> DEAD_LETTER_BLOCKERS = List.of(PolicyKey.OVERFLOW, PolicyKey.DELIVERY_LIMIT);

    private PolicyAccess() {}

    /**
     * Checks the creation of a policy. A dead-letter routing key without an exchange is checked for the default
     * exchange.
     */
    static @Nullable String denied(Principal key, String group, PolicySpec policy) {
        String exchange = policy.definition().get(PolicyKey.DEAD_LETTER_EXCHANGE.label());
        String routingKey = policy.definition().get(PolicyKey.DEAD_LETTER_ROUTING_KEY.label());
        String denied = exchange == null && routingKey == null
                ? null
                : RoutingAccess.throughExchange(
                        key, group, ANY, Objects.toString(exchange, ""), Objects.toString(routingKey, ""));
        if (denied == null && sets(policy, DEAD_LETTER_TRIGGERS)) {
            denied = FlowAccess.deniedPush(key, group, ANY);
        }
        return denied != null || policy.alternate().isEmpty()
                ? denied
                : RoutingAccess.throughExchange(key, group, ANY, policy.alternate(), "");
    }

    /**
     * Checks how a change of one policy affects the others. Of the policies that match a queue, only the one with the
     * highest priority applies. So deleting or changing a policy can make one of lower priority effective, and adding a
     * policy can override one.
     *
     * @param policies all policies of the group
     */
    public static @Nullable String deniedAmong(
            Principal key, String group, RoutingChange change, List<PolicySpec> policies) {
        PolicySpec after = change instanceof RoutingChange.PutPolicy put ? put.policy() : null;
        String name = after == null ? ((RoutingChange.DeletePolicy) change).name() : after.name();
        PolicySpec before = policies.stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElse(null);
        if (Objects.equals(before, after)) {
            return null;
        }
        for (PolicySpec other : policies) {
            boolean isChanged = other.name().equals(name);
            String uncovered = !isChanged && outranks(before, other) ? denied(key, group, other) : null;
            String covered = (isChanged || outranks(after, other)) && sets(other, DEAD_LETTER_BLOCKERS)
                    ? FlowAccess.deniedPush(key, group, ANY)
                    : null;
            if (uncovered != null) {
                return "policy '" + other.name() + "' may then apply, and " + uncovered;
            } else if (covered != null) {
                return "policy '" + other.name() + "' may then no longer keep messages in their queues, and " + covered;
            }
        }
        return null;
    }

    private static boolean outranks(@Nullable PolicySpec one, PolicySpec other) {
        return one != null
                && (one.priority() == other.priority()
                        ? one.name().compareTo(other.name()) < 0
                        : one.priority() > other.priority());
    }

    private static boolean sets(PolicySpec policy, List<PolicyKey> keys) {
        return keys.stream().anyMatch(each -> policy.definition().containsKey(each.label()));
    }
}
