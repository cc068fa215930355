package io.sluice.systemtests;

import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * State that one release writes, and a later one must find.
 *
 * <p>The checks run on the archives of all releases. So give the state of a new format a kind of its own, or check it
 * only where the notes say that it was written. No check may depend on today's date, except through {@link #isWithin}.
 */
interface Stored {
    String NOTES = "tenants.json";

    /** What the checks cannot know in advance: names, keys, the time of writing. */
    JsonObject notes();

    /** Checks definitions and counts. It can be repeated. */
    void checkWithoutTaking(LocalNode node) throws Exception;

    /** Whether the export of a tenant holds this state. */
    default boolean isExported() {
        return true;
    }

    /** Checks definitions and counts of a tenant that came from an export. */
    default void checkImported(LocalNode node) throws Exception {
        checkWithoutTaking(node);
    }

    /** Takes every message that is due, and checks contents and order. An election can make it fail. */
    void checkByTaking(LocalNode node) throws Exception;

    /**
     * Writes tenants with every kind of state that the format has. Their names begin with the given one.
     *
     * @param nodes all nodes of the cluster, with {@link OldRelease#writerFlags}
     * @param leaseMs also the delay of those scheduled messages that the checks wait for
     */
    static List<Stored> writeTenants(List<LocalNode> nodes, int format, String name, int leaseMs) throws Exception {
        LocalNode node = nodes.get(0);
        List<Stored> all = new ArrayList<>();
        if (format >= 3) {
            all.add(StoredForms.write(node, name + "-forms"));
        }
        if (format >= 4) {
            all.add(StoredPartitions.write(node, name + "-partitions"));
            all.add(StoredKafka.write(node, name + "-kafka"));
            all.add(StoredDeletions.write(node, name + "-deletions"));
        }
        if (format >= 5) {
            all.add(StoredTransactions.write(node, name + "-transactions"));
            all.add(StoredDeletedAccess.write(node, name + "-access"));
            all.add(StoredChanges.write(node, name + "-changes"));
        }
        if (format >= 6) {
            all.add(StoredHistory.write(nodes, name + "-history"));
            all.add(StoredDeferrals.write(node, name + "-deferrals", leaseMs));
            all.add(StoredSharing.write(node, name + "-sharing"));
            all.add(StoredSubscriptions.write(node, name + "-subscriptions"));
            all.add(StoredRocketMq.write(node, name + "-rocketmq", leaseMs));
            all.add(StoredPulsar.write(node, name + "-pulsar", leaseMs));
            all.add(StoredKafkaMembers.write(node, name + "-members"));
        }
        all.add(StoredTenant.write(node, name, leaseMs));
        return all;
    }

    static void checkAll(List<Stored> all, LocalNode node) throws Exception {
        for (Stored stored : all) {
            stored.checkWithoutTaking(node);
            stored.checkByTaking(node);
        }
    }

    static void writeNotes(List<Stored> all, Path folder) throws IOException {
        Files.writeString(
                folder.resolve(NOTES),
                new JsonArray(all.stream().map(Stored::notes).toList()).encodePrettily());
    }

    static List<Stored> readNotes(Path folder) throws IOException {
        return new JsonArray(Files.readString(folder.resolve(NOTES)))
                .stream().map(notes -> of((JsonObject) notes)).toList();
    }

    private static Stored of(JsonObject notes) {
        return switch (notes.getString("kind", "")) {
            case "forms" -> new StoredForms(notes);
            case "platform" -> new StoredPlatform(notes);
            case "partitions" -> new StoredPartitions(notes);
            case "kafka" -> new StoredKafka(notes);
            case "deletions" -> new StoredDeletions(notes);
            case "transactions" -> new StoredTransactions(notes);
            case "deleted-access" -> new StoredDeletedAccess(notes);
            case "changes" -> new StoredChanges(notes);
            case "history" -> new StoredHistory(notes);
            case "deferrals" -> new StoredDeferrals(notes);
            case "sharing" -> new StoredSharing(notes);
            case "subscriptions" -> new StoredSubscriptions(notes);
            case "rocketmq" -> new StoredRocketMq(notes);
            case "pulsar" -> new StoredPulsar(notes);
            case "kafka-members" -> new StoredKafkaMembers(notes);
            default -> new StoredTenant(notes);
        };
    }

    default String name() {
        return notes().getString("name");
    }

    /** Whether something that was stored for so long is certain to last through this test. */
    default boolean isWithin(Duration lifetime) {
        return System.currentTimeMillis() - notes().getLong("writtenMs")
                < lifetime.minusHours(1).toMillis();
    }

    /** Whether the state comes from a backup or an export. The notes say so since format 5. */
    default boolean isCopy() {
        return notes().getBoolean("copy", false);
    }

    /** Runs a command for this tenant, waits until its change has taken effect, and returns its output. */
    default String run(LocalNode node, String command, String arguments) throws Exception {
        String output = Answers.sluice(node, String.join(" ", List.of(command, name(), arguments)));
        TestNode.awaitInForce(node, name());
        return output;
    }

    default void putQueue(LocalNode node, String queue, JsonObject options) {
        TestNode.admin(node, "PUT", TestNode.path(name(), queue), options.encode());
        TestNode.awaitInForce(node, name());
    }

    /** A topic that a client has created retains its messages only for some days. */
    default void retainForever(LocalNode node, String stream) {
        TestNode.admin(node, "PATCH", TestNode.path(name(), stream), "{\"maxAgeMs\": 0}");
        TestNode.awaitInForce(node, name());
    }

    /** @param credential the note that holds the key or token */
    default SluiceClient connect(LocalNode node, String credential) {
        ClientOptions options = ClientOptions.builder()
                .seeds(node.tcp())
                .tenant(name())
                .key(notes().getString(credential))
                .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                .build();
        return Eventually.answered(() -> SluiceClient.connect(options));
    }
}
