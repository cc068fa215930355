package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testkit.Tenant;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client for Python with programs that make mistakes. Each script makes its own assertions. */
@Timeout(180)
class PythonClientIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    @ParameterizedTest
    @ValueSource(strings = {"arguments", "handlers", "closing", "patience", "lifted", "held", "reasons"})
    void theScriptPassesAndLeavesNoMessageUnsettled(String name, Tenant tenant) throws Exception {
        Language.PYTHON.assumeInstalled();
        tenant.createQueue("g/dead");
        tenant.createQueue("g/work", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"dead\"}");
        tenant.createQueue("g/sink");
        try (ClientScript script = new ClientScript(Language.PYTHON, name, Map.of("SLUICE_URL", tenant.url()))) {
            assertThat(script.awaitEnd()).containsExactly("closed");
            assertThat(script.exitCode()).isZero();
        }
        node.awaitEmpty(tenant.name(), "g/work");
        node.awaitEmpty(tenant.name(), "g/dead");
    }
}
