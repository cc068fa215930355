package io.sluice.protocols.eventbus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The clients of a seeded script get the same frames from Sluice as from Vert.x's own bridges. */
@Timeout(300)
@ExtendWith(SharedNodes.class)
class SameAsVertxIT {
    @Test
    void clientsGetTheSameFramesOnEachWire(Account account) throws Exception {
        assumeTrue(
                Files.isDirectory(HomeBridges.JARS), "not tested: build/tools.sh has not installed Vert.x's bridges");
        account.admin("PUT", "/groups/closed", "{\"queues\":[{\"name\":\"door\"}]}");
        account.admin("PUT", "/groups/eventbus", "{}");
        String login = BridgeSocket.login(
                account.name(), account.newKey("script", "publish:eventbus/*", "consume:eventbus/*"));
        long first = Long.getLong("sluice.test.seed", 1);
        List<String> all = new ArrayList<>();
        try (HomeBridges vertx = new HomeBridges()) {
            for (long seed = first; seed < first + Integer.getInteger("sluice.test.seeds", 2); seed++) {
                for (String address : BridgeScript.addresses(seed)) {
                    account.admin("PUT", "/groups/eventbus/queues/" + address, "{\"form\":\"topic\"}");
                }
                List<String> expected = run(new BridgeScript(vertx::port, login, seed), seed + "-vertx");
                List<String> seen = run(new BridgeScript(wire -> wire.port(account), login, seed), seed + "-sluice");
                for (int i = 0; i < Math.min(seen.size(), expected.size()); i++) {
                    assertThat(seen.get(i))
                            .as("line %d of target/eventbus-%d-sluice.log", i + 1, seed)
                            .isEqualTo(expected.get(i));
                }
                assertThat(seen).as("seed %d", seed).hasSameSizeAs(expected);
                all.addAll(seen);
            }
        }
        assertThat(String.join("\n", all)).contains("NO_HANDLERS", "RECIPIENT_FAILURE", "TIMEOUT", "access_denied");
    }

    private static List<String> run(BridgeScript script, String name) throws Exception {
        try (script) {
            script.run();
            return script.notes;
        } finally {
            Files.write(Path.of("target", "eventbus-" + name + ".log"), script.notes);
        }
    }
}
