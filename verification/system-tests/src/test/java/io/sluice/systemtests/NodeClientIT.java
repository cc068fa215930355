package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testkit.Tenant;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client for Node.js survives the mistakes of its program. The scripts in {@code clients/node/test} judge. */
@Timeout(180)
class NodeClientIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    @ParameterizedTest
    @CsvSource({"arguments, 5", "handlers, 7", "closing, 23", "waiting, 1", "long-job, 2", "held, 0", "reasons, 3"})
    void theScriptEndsByItself(String name, int queueCount, Tenant tenant) throws Exception {
        Language.NODE.assumeInstalled();
        tenant.createQueue("g/dead");
        for (int i = 0; i < queueCount; i++) {
            tenant.createQueue("g/q" + i, "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"dead\"}");
        }
        try (ClientScript script = new ClientScript(Language.NODE, name, Map.of("SLUICE_URL", tenant.url()))) {
            assertThat(script.awaitEnd()).containsExactly("closed");
            assertThat(script.exitCode()).isZero();
        }
    }
}
