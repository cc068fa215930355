package io.sluice.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.NodeTls;
import io.sluice.protocols.SharedKill;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Ordered clients of the versions 4.9 and 5 behind one address lose nothing when their leader dies. */
public final class RocketMqFailover implements SharedKill.Scenario {
    /** Longer than the 60 s for which a lock outlasts its consumer. */
    private static final Duration CATCH_UP = Duration.ofSeconds(150);

    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        List<String> credentials = RocketMqApplicationsIT.credentials(account);
        int leader = shared.victim();
        // So the producer and the consumer a lose their node, and the requests of b are relayed.
        balance(account, node -> node == leader);
        try (ClientScript java4 = startOrdered(account, "rocketmq-4", credentials);
                ClientScript java5 = startOrdered(account, "rocketmq", credentials)) {
            List<ClientScript> applications = List.of(java4, java5);
            tell(applications, "produce\nconsume a", "consumed a ");
            balance(account, node -> node != leader);
            tell(applications, "consume b", "consumed b ");
            shared.kill();
            for (ClientScript application : applications) {
                int before = lines(application, "confirmed ").size();
                Eventually.gets(() -> lines(application, "confirmed ").size() >= before + 100);
            }
            tell(applications, "stop", "stopped");
            for (ClientScript application : applications) {
                assertConsumedInOrder(application);
            }
        }
    }

    private static void balance(Account account, IntPredicate chosen) {
        SharedNodes.ROCKETMQ_BALANCER.balance(
                IntStream.range(0, account.cluster().size())
                        .filter(chosen)
                        .mapToObj(node -> account.port("rocketmqs", node))
                        .toList());
    }

    /** The clients check the node's certificate, which they skip by default. */
    private static ClientScript startOrdered(Account account, String peer, List<String> credentials)
            throws IOException {
        List<String> tls = List.of(
                "-Dtls.enable=true",
                "-Dtls.test.mode.enable=false",
                "-Dtls.client.authServer=true",
                "-Dtls.client.trustCertPath=" + NodeTls.CA_FILE);
        List<String> arguments =
                List.of(SharedNodes.ROCKETMQ_BALANCER.address(), credentials.get(0), credentials.get(1), "on-" + peer);
        return ClientScript.java(account, peer, tls, "rocketmq/OrderedApplication.java", arguments);
    }

    private static void tell(List<ClientScript> applications, String command, String reaction) throws IOException {
        for (ClientScript application : applications) {
            application.tell(command);
        }
        for (ClientScript application : applications) {
            application.await(reaction);
        }
    }

    /** The key and the number in each whole line that begins so. */
    private static List<String> lines(ClientScript application, String start) throws IOException {
        return Pattern.compile("(?m)^" + start + "(?:[ab] )?(\\d+ \\d+)\n")
                .matcher(application.output())
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** A failover may repeat messages, but the first deliveries of a key count up without a gap. */
    private static void assertConsumedInOrder(ClientScript application) throws IOException {
        List<String> confirmed = lines(application, "confirmed ");
        try {
            Eventually.gets(
                    CATCH_UP, () -> Set.copyOf(lines(application, "consumed ")).containsAll(confirmed));
        } finally {
            assertThat(lines(application, "consumed ")).containsAll(confirmed);
        }
        Map<String, Integer> counts = new HashMap<>();
        for (String message :
                lines(application, "consumed ").stream().distinct().toList()) {
            String key = message.substring(0, message.indexOf(' '));
            assertThat(message).isEqualTo(key + " " + (counts.merge(key, 1, Integer::sum) - 1));
        }
        assertThat(application.output()).doesNotContain("overlap");
    }
}
