package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import java.io.IOException;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** rhea and Qpid Proton for Python. The scripts hold the assertions. */
@ExtendWith(SharedNodes.class)
class AmqpScriptsIT {
    static ClientScript start(Account account, String client, String... arguments) throws IOException {
        return client.equals("rhea")
                ? ClientScript.node(account, "amqp/rhea.mjs", arguments)
                : ClientScript.python(account, "proton", "amqp/with_proton.py", arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rhea", "proton"})
    void worksWithinAndOverItsLimits(String client, Account account) throws Exception {
        account.admin("PATCH", "", "{\"plan\":\"free\"}");
        assertThat(start(account, client, "features", "amqp://" + account.node().address("amqp"))
                        .finish())
                .contains("passed");
    }
}
