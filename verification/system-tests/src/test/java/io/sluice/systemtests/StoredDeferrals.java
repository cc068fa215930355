package io.sluice.systemtests;

import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sluice.client.DeferredMessage;
import io.sluice.client.PreparedChecker.Verdict;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;

/**
 * A tenant with the scheduled and prepared messages of format 6. One becomes due while the nodes of an archive are
 * down, and one only after ten years. Three are undecided, and two were dropped. Each has its id as its body.
 */
record StoredDeferrals(JsonObject notes) implements Stored {
    /** Just below the limit of ten years. */
    static final Duration FAR = Duration.ofDays(3_649);

    private static final String OWNER = "shop";

    static StoredDeferrals write(LocalNode node, String name, int delayMs) throws Exception {
        String key = TestNode.onboard(node, name, new JsonObject(), "g/soon", "g/far");
        StoredDeferrals stored = new StoredDeferrals(
                JsonObject.of("kind", "deferrals", "name", name, "key", key, "writtenMs", System.currentTimeMillis()));
        stored.putQueue(node, "g/prepared", JsonObject.of("partitions", 2));
        try (SluiceClient client = stored.connect(node, "key");
                Publisher publisher = client.publisher("g")) {
            defer(publisher, "far", Deferral.atTime("far", stored.farMs()));
            defer(publisher, "far", Deferral.atTime("cancelled", stored.farMs()));
            assertThat(client.cancel("g/far", "cancelled").join()).isEqualTo(DeferralOutcome.CANCELLED);
            defer(publisher, "soon", Deferral.afterDelay("soon", delayMs));
            for (String id : List.of("rolled back", "to commit", "to roll back")) {
                defer(publisher, "prepared", Deferral.prepared(id, "nobody", 0).inPartition(1));
            }
            defer(publisher, "prepared", Deferral.prepared("to check", OWNER, 0).inPartition(0));
            assertThat(client.rollBack("g/prepared", "rolled back").join()).isEqualTo(DeferralOutcome.ROLLED_BACK);
        }
        stored.checkWithoutTaking(node);
        return stored;
    }

    private long farMs() {
        return notes.getLong("writtenMs") + FAR.toMillis();
    }

    private static void defer(Publisher publisher, String queue, Deferral deferral) {
        publisher
                .defer(queue, keyed("k", deferral.id()).withHeader("from", "release"), deferral)
                .join();
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        try (SluiceClient client = connect(node, "key")) {
            assertThat(client.listPrepared("g/prepared", "", 10).join().messages())
                    .extracting(DeferredMessage::id, DeferredMessage::owner)
                    .containsExactlyInAnyOrder(
                            tuple("to commit", "nobody"), tuple("to roll back", "nobody"), tuple("to check", OWNER));
            if (isWithin(FAR)) {
                assertThat(client.listScheduled("g/far", "", 10).join().messages())
                        .extracting(DeferredMessage::id, DeferredMessage::key, DeferredMessage::dueMs)
                        .containsExactly(tuple("far", "k", farMs()));
            }
        }
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key")) {
            assertThat(take(client.receiver("g/soon"), "soon").headers()).containsEntry("from", "release");
            if (isWithin(FAR)) {
                assertThat(client.cancel("g/far", "far").join()).isEqualTo(DeferralOutcome.CANCELLED);
                takeAll(client.receiver("g/far"));
            }
            assertThat(client.rollBack("g/prepared", "to roll back").join()).isEqualTo(DeferralOutcome.ROLLED_BACK);
            assertThat(client.commit("g/prepared", "to commit").join()).isEqualTo(DeferralOutcome.COMMITTED);
            takeAll(client.receiver("g~1/prepared"), "to commit");
            client.checker("g", OWNER, overdue -> Verdict.COMMIT);
            takeAll(client.receiver("g~0/prepared"), "to check");
        }
    }
}
