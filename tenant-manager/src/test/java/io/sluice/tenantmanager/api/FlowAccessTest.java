package io.sluice.tenantmanager.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.directory.CompiledPermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each key manages everything, and has the further permissions of its row. */
class FlowAccessTest {
    private static Principal key(String permissions) {
        return new Principal(1, "acme", "k", CompiledPermissions.of(List.of(("manage:*/* " + permissions).split(" "))));
    }

    private static String needed(String denial) {
        return denial == null ? "-" : denial.replaceAll(".*it needs (.*), or ask.*", "$1");
    }

    @ParameterizedTest
    @CsvSource({
        "manage:keys, -, -",
        "consume:g/* publish:g/*, -, -",
        "consume:g/*, -, -",
        "publish:g/*, -, -",
        "consume:g/a, -, -",
        "publish:g/b, -, -",
        "consume:g/b, consume:g/a, consume:g/a",
        "publish:g/a, publish:g/b, publish:g/b",
        "consume:g/* publish:g/a, publish:g/b, -",
        // It could first route its own messages from c to a.
        "consume:g/a publish:g/c, publish:g/b, -",
        "consume:h/* publish:h/*, -, -"
    })
    void aKeyGainsNothingBySendingMessagesFromAToB(String permissions, String forMove, String forRoute) {
        Principal key = key(permissions);
        assertThat(needed(FlowAccess.deniedMove(key, "g", "a", "b"))).isEqualTo(forMove);
        assertThat(change(key, Map.of(), Map.of("deadLetterQueue", "b"))).isEqualTo(forRoute);
        assertThat(change(key, Map.of(), Map.of("deadLetterExchange", ExchangeSpec.DEFAULT_NAME, "deadLetterKey", "b")))
                .isEqualTo(forRoute);
    }

    private static String change(Principal key, Map<String, ?> had, Map<String, ?> named) {
        QueueOptions before = QueueOptions.DEFAULT.with(had);
        return needed(RoutingAccess.deniedAnew(key, "g", "a", before, before.with(named)));
    }

    @ParameterizedTest
    @CsvSource({
        "manage:keys, -",
        "consume:*/* publish:*/*, -",
        "consume:g/*, -",
        "consume:h/*, consume:g/*",
        "consume:g/* consume:h/mine, consume:h/*",
        "publish:g/mine, publish:h/*"
    })
    void norByRenamingAGroup(String permissions, String needed) {
        assertThat(needed(FlowAccess.deniedGroupMove(key(permissions), "g", "h")))
                .isEqualTo(needed);
    }

    @Test
    void anExchangeMayLeadToAnyQueueThatTheKeyReads() {
        Principal key = key("consume:g/mine");
        assertThat(change(key, Map.of(), Map.of("deadLetterExchange", "x"))).isEqualTo("consume:g/a");
        ExchangeSpec alternate = new ExchangeSpec("a", ExchangeType.DIRECT, true, false, false, "x", Map.of());
        assertThat(needed(RoutingAccess.deniedAnew(key, "g", new RoutingChange.DeclareExchange(alternate))))
                .isEqualTo("consume:g/a");
        for (String what :
                List.of("dead-letter-exchange", "dead-letter-routing-key", "alternate-exchange", "message-ttl")) {
            RoutingChange policy = new RoutingChange.PutPolicy(PolicySpec.of("p", "", "all", 0, Map.of(what, "mine")));
            assertThat(needed(RoutingAccess.denied(key, "g", policy))).isEqualTo("consume:g/*");
            assertThat(RoutingAccess.denied(key("consume:g/*"), "g", policy)).isNull();
        }
    }

    @Test
    void aPublisherBindsOnlyQueuesThatItMayWriteOrConsumes() {
        RoutingChange bind = new RoutingChange.Bind(BindingSpec.of("x", "b", ""));
        assertThat(needed(RoutingAccess.deniedAnew(key("publish:g/x consume:g/x"), "g", bind)))
                .isEqualTo("publish:g/b");
        assertThat(RoutingAccess.deniedAnew(key("publish:g/x consume:g/*"), "g", bind))
                .isNull();
    }

    @Test
    void aReaderOfDeadLettersKeepsTheirRouteButPushesNothingIntoIt() {
        Principal key = key("consume:g/b");
        Map<String, ?> routed = Map.of("deadLetterQueue", "b", "maxMessages", 9L);
        assertThat(change(key, routed, Map.of("deadLetterQueue", "b", "maxMessages", 5L, "paused", true)))
                .isEqualTo("-");
        assertThat(List.of(
                        change(key, routed, Map.of("overflow", "dead-letter")),
                        change(key, routed, Map.of("ackTimeoutMs", 1L)),
                        change(key, routed, Map.of("maxDeliveries", 1L)),
                        change(key, Map.of("deadLetterExchange", "x", "ttlMs", 9L), Map.of("paused", true))))
                .containsOnly("consume:g/a");
    }

    @Test
    void aPermissionForSomeTopicsReadsTheirQueue() {
        assertThat(needed(FlowAccess.deniedMove(key("consume:mqtt/topics:up/#"), "mqtt", "a", "topics")))
                .isEqualTo("consume:mqtt/a");
    }
}
