package io.sluice.protocols.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A Spring Boot application with Spring Pulsar's defaults, in its own JVM and on the plan {@code standard}. */
@ExtendWith(SharedNodes.class)
final class SpringPulsarIT {
    @Test
    void anApplicationDeclaresItsTopicsSendsAndListens(Account account) throws Exception {
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        String key = account.newKey("all", "publish:*/*", "consume:*/*", "manage:*/*");
        List<String> arguments = List.of(
                "pulsar://" + account.node().address("pulsar"),
                "http://" + Account.HOST + ":" + account.httpPort(),
                account.name() + ":" + key);

        try (ClientScript application =
                ClientScript.java(account, "pulsar-spring", List.of(), "pulsar/ShopApplication.java", arguments)) {
            assertThat(application.finish().lines().filter(line -> line.startsWith("saw ")))
                    .containsExactly(
                            "saw texts [hello 2]",
                            "saw orders [tea 2]",
                            "saw partitions [0, 1]",
                            "saw attempts [0, 1, 2]",
                            "saw dead letters [poison 2]",
                            "saw texts [hello 4]",
                            "saw orders [tea 4]",
                            "saw partitions [0, 1, 2, 3]",
                            "saw attempts [0, 1, 2]",
                            "saw dead letters [poison 4]");
        }
        assertThat(account.admin("GET", "/groups/pulsar/queues/events", "").getInteger("partitions"))
                .isEqualTo(4);
        assertThat(account.ignoredSettings()).isEmpty();
    }
}
