package com.example.clicks;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Job;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.pipeline.Pipeline;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.jet.SluiceJet;
import io.sluice.jet.SluiceRecord;
import io.sluice.local.FreePorts;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SluiceExtension.class)
@Timeout(240)
final class ClickCountsIT {
    private static final int PAGES = 100;
    private static final int SECONDS = 60;

    private final List<HazelcastInstance> members = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final String cluster = UUID.randomUUID().toString();

    private HazelcastInstance member() throws IOException {
        int port = FreePorts.choose(1).get(0);
        ports.add(port);
        members.add(Hazelcast.newHazelcastInstance(
                ClickCounts.member(cluster, port, ports).setProperty("hazelcast.wait.seconds.before.join", "0")));
        return members.get(members.size() - 1);
    }

    @AfterEach
    void stop() {
        members.forEach(member -> member.getLifecycleService().terminate());
    }

    /** The queue of results is too small, so the member dies while a snapshot is published only in part. */
    @Test
    void countsStayExactWhenAMemberDies(Tenant tenant, LocalCluster nodes) throws Exception {
        tenant.createQueue("web/clicks", "{\"form\": \"stream\"}");
        tenant.createQueue("web/positions", "{\"form\": \"state\"}");
        tenant.createQueue("web/counts", "{\"maxMessages\": 1100}");
        SluiceClient client = tenant.connect();
        click(client, 0, SECONDS / 2);
        HazelcastInstance master = member();
        HazelcastInstance survivor = member();
        assertThat(survivor.getCluster().getMembers()).hasSize(2);
        ClickCounts.submit(survivor, SluiceJet.of(tenant.url()));
        Eventually.holds(
                "the first counts, and their backups",
                () -> depth(nodes, tenant, "counts") > 0
                        && master.getPartitionService().isClusterSafe());

        master.getLifecycleService().terminate();
        tenant.createQueue("web/counts", "{\"maxMessages\": 0}");
        click(client, SECONDS / 2, SECONDS + 1);

        List<String> expected = IntStream.range(0, PAGES * SECONDS)
                .mapToObj(i -> i % PAGES + " " + i / PAGES * 1_000 + " " + clicksOf(i % PAGES))
                .sorted()
                .toList();
        assertThat(take(client, expected.size())).isEqualTo(expected);
    }

    @Test
    void aWorkQueueIsMappedAndAcked(Tenant tenant, LocalCluster nodes) throws Exception {
        tenant.createQueue("web/clicks");
        tenant.createQueue("web/counts");
        SluiceClient client = tenant.connect();
        client.publisher("web")
                .publish("clicks", Message.of("click").withKey("home"))
                .join();
        SluiceJet sluice = SluiceJet.of(tenant.url());
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(sluice.queue("web/clicks"))
                .withoutTimestamps()
                .map(click -> SluiceRecord.of(click.key(), click.text() + "ed"))
                .writeTo(sluice.sink("web/counts"));

        Job job = member().getJet()
                .newJob(
                        pipeline,
                        new JobConfig()
                                .setProcessingGuarantee(ProcessingGuarantee.AT_LEAST_ONCE)
                                .setSnapshotIntervalMillis(200));

        assertThat(take(client, 1)).containsExactly("home clicked");
        Eventually.passes(() -> assertThat(depth(nodes, tenant, "clicks")).isZero());
        job.cancel();
    }

    private static int clicksOf(int page) {
        return 1 + page % 3;
    }

    private static void click(SluiceClient client, int fromSecond, int toSecond) {
        try (Publisher publisher = client.publisher("web")) {
            for (int i = fromSecond * PAGES; i < toSecond * PAGES; i++) {
                Message click = Message.of(String.valueOf(i * 1_000 / PAGES)).withKey(String.valueOf(i % PAGES));
                for (int left = clicksOf(i % PAGES); left > 0; left--) {
                    var unused = publisher.publish("clicks", click);
                }
            }
        }
    }

    private static List<String> take(SluiceClient client, int count) throws InterruptedException {
        BlockingQueue<String> arrivals = new LinkedBlockingQueue<>();
        client.consumer(
                "web/counts",
                ConsumerOptions.DEFAULT.withAutoAck(true),
                each -> arrivals.add(each.key() + " " + new String(each.body(), StandardCharsets.UTF_8)));
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            taken.add(arrivals.take());
        }
        return taken.stream().sorted().toList();
    }

    /** Ready and unacked messages. */
    private static long depth(LocalCluster nodes, Tenant tenant, String queue) {
        return Eventually.gets(() -> {
            JsonObject figures = new JsonObject(
                    nodes.node(0).admin("GET", "/v1/tenants/" + tenant.name() + "/groups/web/queues/" + queue, ""));
            return figures.getValue("depth") == null ? null : figures.getLong("depth") + figures.getLong("unacked");
        });
    }
}
