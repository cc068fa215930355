package io.sluice.protocols.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The same seeded scripts give the same messages and codes with Sluice and with RabbitMQ. */
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(SharedNodes.class)
class SameAsRabbitIT {
    private static final int STEPS = 400;
    private static final int BAD_DAY_STEPS = 30;

    private static HomeRabbit rabbit;

    @BeforeAll
    static void startRabbit(@TempDir Path folder) throws IOException {
        rabbit = HomeRabbit.isInstalled() ? new HomeRabbit(folder) : null;
    }

    @BeforeEach
    void needsRabbit() {
        assumeTrue(rabbit != null, "not tested: build/tools.sh has not installed RabbitMQ");
    }

    @AfterAll
    static void stopRabbit() throws IOException {
        if (rabbit != null) {
            rabbit.close();
        }
    }

    private static long[] seeds(int usualCount) {
        long first = Long.getLong("sluice.test.seed", Long.getLong("sluice.simulation.first", 1));
        int count = Integer.getInteger("sluice.test.seeds", Integer.getInteger("sluice.simulation.seeds", usualCount));
        return LongStream.range(first, first + Math.min(8, count)).toArray();
    }

    @Test
    void bothBrokersAnswerAlike(Account account) throws Exception {
        List<String> differences = new ArrayList<>();
        for (long seed : seeds(2)) {
            try (Connection theirs = rabbit.newVhost().connect();
                    Connection ours = Vhost.of(account, "t" + seed).connect()) {
                compare(seed, theirs, ours, differences);
            }
        }
        Files.write(Path.of("target", "differences.log"), differences);
        assertThat(differences.stream().limit(5)).isEmpty();
    }

    /** Runs first, since its restart would hide the buffers that earlier tests have leaked. */
    @Test
    @Order(1)
    void theSameArrivesThroughCrashesAndARestart(Account account) throws Exception {
        Vhost theirs = rabbit.newVhost();
        Vhost ours = Vhost.of(account, "amqp");
        List<BadDayComparison> all = new ArrayList<>();
        for (long seed : seeds(1)) {
            for (BadDayScript.Kind kind : BadDayScript.Kind.values()) {
                all.add(new BadDayComparison(theirs, ours, kind, seed));
            }
        }
        try {
            all.forEach(each -> each.run(1, BadDayScript::declare));
            sideBySide(all, BadDayScript::beforeRestart);
            rabbit.restart();
            account.cluster().stop(0);
            account.restore();
            all.forEach(each -> each.run(1, BadDayScript::afterRestart));
            sideBySide(all, BadDayScript::finish);
        } finally {
            all.forEach(BadDayComparison::close);
        }

        String transcripts = all.stream().map(BadDayComparison::transcript).collect(Collectors.joining("\n"));
        Files.writeString(Path.of("target", "bad-day.log"), transcripts);
        assertThat(all.stream()
                        .filter(BadDayComparison::differs)
                        .map(BadDayComparison::transcript)
                        .limit(1))
                .isEmpty();
        assertThat(transcripts)
                .as("what the scripts reach")
                .contains("crash with", " refused", "=maxlen", "=expired", "=rejected", "=delivery_limit");
    }

    @Test
    void aShovelMovesALiveBacklogAsTheManualSays(Account account) throws Exception {
        new ShovelPage(rabbit, account).follow();
    }

    @Test
    void rabbitAnswersToolsAsTheManagementScriptExpects() throws Exception {
        new ManagementScript(rabbit.newVhost()).run();
    }

    private static void sideBySide(List<BadDayComparison> all, BadDayComparison.Step last) {
        all.stream()
                .map(each -> CompletableFuture.runAsync(
                        () -> {
                            each.run(BAD_DAY_STEPS, BadDayScript::next);
                            each.run(1, last);
                        },
                        task -> new Thread(task, "bad-day").start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    static Connection connect(String url) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(url);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout(60_000);
        return Eventually.gets(factory::newConnection);
    }

    private static void compare(long seed, Connection theirs, Connection ours, List<String> differences)
            throws Exception {
        SeededScript reference = new SeededScript(theirs, seed);
        SeededScript script = new SeededScript(ours, seed);
        StringBuilder all = new StringBuilder();
        for (int step = 1; step <= STEPS; step++) {
            List<Object> expected = reference.next();
            List<Object> actual = script.next();
            all.append(expected);
            if (!actual.equals(expected)) {
                differences.add("seed " + seed + ", step " + step + "\nRabbitMQ " + expected + "\nSluice   " + actual);
            }
        }
        assertThat(all)
                .as("what the script reaches")
                .contains("x-death", "exchange=x:", "[312, ", "403]", "404]", "406]");
    }
}
