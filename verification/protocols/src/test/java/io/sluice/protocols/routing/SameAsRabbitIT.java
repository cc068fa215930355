package io.sluice.protocols.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
    private static RabbitTranscripts rabbit;

    @BeforeAll
    static void prepareRabbit(@TempDir Path folder) throws IOException {
        rabbit = new RabbitTranscripts(folder);
    }

    @AfterAll
    static void stopRabbit() throws IOException {
        if (rabbit != null) {
            rabbit.close();
        }
    }

    private static List<Long> seeds(int usualCount) {
        long first = Long.getLong("sluice.test.seed", Long.getLong("sluice.simulation.first", 1));
        int count = Integer.getInteger("sluice.test.seeds", Integer.getInteger("sluice.simulation.seeds", usualCount));
        return LongStream.range(first, first + Math.min(8, count)).boxed().toList();
    }

    @Test
    void bothBrokersAnswerAlike(Account account) throws Exception {
        List<Long> seeds = seeds(2);
        Recording theirs = rabbit.ofRouting(seeds);

        Transcript ours = RabbitTranscripts.playRouting(seed -> Vhost.of(account, "t" + seed), seeds);

        theirs.assertMatches(ours);
        for (String script : ours.scripts()) {
            assertThat(String.join("\n", ours.lines(script)))
                    .as("what %s reaches", script)
                    .contains("x-death", "exchange=x:", "[312, ", "403]", "404]", "406]");
        }
    }

    /** Runs first, since its restart would hide the buffers that earlier tests have leaked. */
    @Test
    @Order(1)
    void theSameArrivesThroughCrashesAndARestart(Account account) throws Exception {
        List<Long> seeds = seeds(1);
        Recording theirs = rabbit.ofBadDays(seeds);

        Transcript ours = RabbitTranscripts.playBadDays(Vhost.of(account, "amqp"), seeds, () -> {
            account.cluster().stop(0);
            account.restore();
        });

        theirs.assertMatches(ours);
        assertThat(String.join("\n", ours.lines()))
                .as("what the scripts reach")
                .contains("crash with", " refused", "=maxlen", "=expired", "=rejected", "=delivery_limit");
    }

    @Test
    void aShovelMovesALiveBacklogAsTheManualSays(Account ofRealShovel, Account ofImitation) throws Exception {
        Recording real = rabbit.ofShovel(ofRealShovel);

        real.assertMatches(RabbitTranscripts.playShovel(ofImitation, ImitatedShovel::new));
    }

    /** {@link ManagementApiIT} runs the same script against Sluice. */
    @Test
    void rabbitAnswersToolsAsTheManagementScriptExpects() throws Exception {
        assertThat(rabbit.ofManagement().lines()).containsExactly("passed");
    }

    static Connection connect(String url) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(url);
        factory.setChannelRpcTimeout(60_000);
        return Eventually.gets(factory::newConnection);
    }
}
