package io.sluice.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Applications on RocketMQ's clients, each in its own JVM with its client's libraries, on the plan {@code standard}.
 */
@ExtendWith(SharedNodes.class)
final class RocketMqApplicationsIT {
    private static final String GROUP = "rocketmq";

    private static final List<String> SCENARIOS =
            List.of("sends", "ordered", "broadcast", "pull", "delay", "retries", "transactions");

    /** Both run at once, so that their delays pass together. */
    @Test
    void java49AndTheSpringStarterSendAndConsumeInEveryWay(Account account) throws Exception {
        List<String> arguments = Stream.concat(
                        Stream.of(account.node().address("rocketmq")), credentials(account).stream())
                .toList();
        try (ClientScript java4 = ClientScript.java(
                        account, "rocketmq-4", List.of(), "rocketmq/Java4Application.java", arguments);
                ClientScript starter = ClientScript.java(
                        account, "rocketmq-spring", List.of(), "rocketmq/StarterApplication.java", arguments)) {
            List<String> passed = SCENARIOS.stream().map(name -> "ok " + name).toList();
            assertAll(
                    () -> assertThat(java4.finish()).contains(passed).contains("ok filters", "ok topics"),
                    () -> assertThat(starter.finish()).contains(passed));
        }
        assertThat(account.ignoredSettings()).isEmpty();
    }

    /** The access key and the secret. */
    static List<String> credentials(Account account) throws IOException {
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/" + GROUP, "{}");
        JsonObject wanted = JsonObject.of(
                        "name", "signing", "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"))
                .put("signing", JsonObject.of("group", GROUP));
        JsonObject key = account.admin("POST", "/keys", wanted.encode());
        return List.of(key.getJsonObject("signing").getString("accessKeyId"), key.getString("key"));
    }
}
