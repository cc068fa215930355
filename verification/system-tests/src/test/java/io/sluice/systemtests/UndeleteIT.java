package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What changes drop, and the way back, on a real node. */
@Timeout(180)
class UndeleteIT {
    private static final String QUEUE = "/groups/g/queues/q";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0", "--log-shards", "2");

    private static final TestNode node = new TestNode(sluice);

    @TempDir
    Path dir;

    private Tenant shop;

    @BeforeEach
    void take(Tenant tenant) {
        shop = tenant;
    }

    private JsonObject admin(String method, String path, String body) throws IOException {
        return new JsonObject(node.local().admin(method, "/v1/tenants/" + shop.name() + path, body.replace('\'', '"')));
    }

    private String run(String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node.local(), shop.name(), shop.key()).call(words);
        return ended.out() + ended.err();
    }

    private void fill(String options, Message message) throws IOException {
        shop.createQueue("g/q", options.replace('\'', '"'));
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            for (int i = 0; i < 3; i++) {
                publisher.publish("q", message).join();
            }
        }
    }

    private long depth() throws IOException {
        return admin("GET", QUEUE, "").getLong("depth");
    }

    private Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(shop.amqpUrl());
        return factory.newConnection();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "DELETE|\"\"|\"\"|3",
                "DELETE|/groups/g|\"\"|3",
                "DELETE|Q|\"\"|3",
                "POST|Q/purge|\"\"|3",
                "POST|Q/subscriptions/s/purge|\"\"|3",
                "PATCH|Q|{'ttlMs':1}|3",
                "PATCH|Q|{'maxMessages':1}|2",
                "PATCH|Q|{'form':'stream','maxMessages':2}|1",
                "POST|/groups/g/policies|{'name':'p','pattern':'^q','definition':{'max-length':1}}|2"
            })
    void eachDropIsCountedAndCanBeRefused(String method, String route, String body, long count) throws Exception {
        fill("{'form':'topic','subscriptions':{'s':'#'}}", Message.of("m"));
        String path = route.replace("Q", QUEUE);

        JsonObject preview = admin(method, path + "?dryRun=true", body);
        assertThat(preview.getBoolean("drops")).isTrue();
        assertThat(preview.encode()).contains("\"messages\":" + count);
        assertThatThrownBy(() -> admin(method, path + "?keepMessages=true", body))
                .hasMessageContaining("drops messages");
        assertThat(admin("PATCH", QUEUE + "?keepMessages=true", "{'maxMessages':3,'ttlMs':3600000}")
                        .fieldNames())
                .doesNotContain("consequences");
        assertThat(depth()).isEqualTo(3);

        boolean needsForce = preview.getBoolean("needsForce");
        assertThat(needsForce).isEqualTo(body.contains("form"));
        assertThat(admin(method, path + (needsForce ? "?force=true" : ""), body)
                        .getJsonArray("consequences")
                        .encode())
                .contains("\"messages\":" + count);
    }

    @Test
    void aSubscriptionReturnsInAllPartitionsBesideItsSuccessor() throws Exception {
        fill("{'form':'topic','partitions':2,'subscriptions':{'s':'#'}}", Message.of("old"));
        assertThat(run("queue delete g/q --subscription s --yes")).contains("take it out");
        admin("PATCH", QUEUE, "{'subscriptions':{}}");
        assertThat(run("queue delete g/q --subscription s --keep 1d --yes"))
                .contains(
                        "is deleted with 3 messages", "sluice queue undelete " + shop.name() + " g/q --subscription s");
        assertThat(depth()).isZero();
        assertThat(run("queue delete g/q --subscription s --yes")).contains("has no subscription 's'");
        assertThat(run("deleted list")).containsPattern("subscription +g/q s +3 ");
        assertThat(run("queue put g/q --set form=stream --set partitions=2 --dry-run"))
                .contains("deleted subscription 's' of queue g/q: is erased with 3 messages");

        admin("PATCH", QUEUE, "{'subscriptions':{'s':'new.#'}}");
        admin("PATCH", QUEUE, "{'subscriptions':{}}");
        assertThat(run("queue undelete g/q --subscription s")).contains("another subscription has the name 's'");
        assertThat(run("queue undelete g/q --subscription s --as old")).contains("messages: 3");
        assertThat(run("consume g/q --subscription old --count 3")).contains("consumed 3");
        Eventually.passes(() -> assertThat(admin("GET", "/audit", "").encode()).contains("undelete subscription"));

        assertThat(run("queue delete g/q --subscription old --purge --yes")).doesNotContain("to undo");
        String id = admin("DELETE", QUEUE + "/subscriptions/s", "")
                .getJsonObject("kept")
                .getString("id");
        assertThat(run("deleted erase " + id + " --yes")).contains("erased g/q s");
        assertThat(admin("GET", "/deleted", "").getJsonArray("deleted")).isEmpty();
    }

    @Test
    void aQueueReturnsBesideItsSuccessorAfterAMoveAnExportAndACrash() throws Exception {
        fill("{}", Message.of("old"));
        assertThat(run("queue delete g/q --dry-run")).contains("! g/q: is deleted with 3 messages");
        assertThat(run("queue delete g/q --yes")).contains("to undo: sluice queue undelete " + shop.name() + " g/q");
        fill("{}", Message.of("new"));
        TestNode.move(
                node.local(),
                shop.name(),
                "g",
                1 - admin("GET", "/groups/g", "").getInteger("shard"));
        TestNode.awaitInForce(node.local(), shop.name());
        Path archive = dir.resolve("shop.sluice");
        run("tenant export " + shop.name() + " --file " + archive);
        assertThat(run("tenant import --as copy --json --file " + archive)).contains("\"messages\":3");
        node.killAndRestart();

        assertThat(run("deleted list")).containsPattern("queue +g/q +3");
        assertThat(run("queue undelete g/q")).contains("--as");
        assertThat(run("queue undelete g/q --as former")).contains("messages: 3");
        try (SluiceClient client = shop.connect();
                Inbox inbox = Inbox.of(client, "g/former")) {
            assertThat(inbox.take(3)).containsOnly("old");
        }
        assertThat(depth()).isEqualTo(3);
    }

    @Test
    void aMergeNeedsOnlyTheRightToItsNameAndRefusesWhatItCannotMove() throws Exception {
        String own = makeKey("own", "'manage:g/q'");
        fill("{'partitions':2}", Message.of("old"));
        admin("DELETE", QUEUE, "");
        shop.createQueue("g/q", "{\"form\":\"topic\"}");
        assertThat(run("queue undelete g/q")).contains("--as").doesNotContain("--merge");
        assertThat(run("queue undelete g/q --merge")).contains("only work queues");
        admin("DELETE", QUEUE + "?purge=true", "");
        fill("{}", Message.of("new"));
        assertThat(run("queue undelete g/q --merge")).contains("has 2 partitions");
        admin("PATCH", QUEUE + "?force=true", "{'partitions':3}");
        assertThat(run("queue undelete g/q --as q2 --dry-run")).contains("bound again", "--merge");

        assertThat(runWith(own, "queue undelete g/q --merge")).contains("merged", "messages: 3");
        assertThat(run("queue list " + shop.name()) + run("deleted list"))
                .contains("ready")
                .doesNotContain("merging");
        try (SluiceClient client = shop.connect();
                Inbox inbox = Inbox.of(client, "g/q")) {
            assertThat(inbox.take(6)).containsExactlyInAnyOrder("old", "old", "old", "new", "new", "new");
        }
    }

    private void limitByPolicy(String pattern, int maxLength) throws IOException {
        admin(
                "POST",
                "/groups/g/policies",
                "{'name':'p','pattern':'%s','definition':{'max-length':%d}}".formatted(pattern, maxLength));
    }

    @Test
    void aMergeSparesAQueueWithItsInternalNameAndTakesNoPolicyOfThatName() throws Exception {
        fill("{'partitions':2}", Message.of("old"));
        limitByPolicy("^a", 1);
        admin("DELETE", QUEUE, "");
        shop.createQueue("g/q", "{\"partitions\":2}");
        String other = makeKey("other", "'manage:g/a*','publish:g/a*','consume:g/a*'");
        runWith(other, "queue put g/amq.merging.q");
        runWith(other, "publish g/amq.merging.q foreign");

        assertThat(run("queue undelete g/q --merge --keep-messages")).contains("merged the deleted queue");
        try (SluiceClient client = shop.connect();
                Inbox inbox = Inbox.of(client, "g/q")) {
            assertThat(inbox.take(3)).containsOnly("old");
        }
        assertThat(admin("GET", "/groups/g/queues/amq.merging.q", "").getLong("depth"))
                .isOne();
    }

    @Test
    void permissionsPruningAndExportsKnowAMergeSourceByItsRole() throws Exception {
        fill("{}", Message.of("old"));
        admin("DELETE", QUEUE, "");
        shop.createQueue("g/q", "{\"maxMessages\":1,\"overflow\":\"drop-oldest\"}");
        shop.createQueue("g/amq.merging.mine", "{}");
        assertThat(run("queue undelete g/q --merge --keep-messages"))
                .contains("drops messages", "no capacity for 2 of 3");
        assertThat(admin("POST", QUEUE + "/undelete?merge=true", "").encode()).contains("each publish drops");
        assertThat(run("queue undelete g/q --merge --dry-run")).contains("! g/q: has no capacity for 2 of 2");

        String other = makeKey("other", "'manage:g/a*','consume:g/a*'");
        assertThat(runWith(other, "queue purge g/amq.merging.q --yes")).contains("needs the permission");
        assertThat(runWith(other, "receive g/amq.merging.q")).contains("may not");
        assertThat(runWith(makeKey("own", "'manage:g/q'"), "queue purge g/amq.merging.q --dry-run"))
                .contains("2 messages");
        Path file = Files.writeString(
                dir.resolve("tenant.yml"), "tenant: " + shop.name() + "\ngroups: [{name: g, queues: [{name: q}]}]");
        assertThat(run("apply --prune --dry-run -f " + file))
                .contains("amq.merging.mine")
                .doesNotContain("amq.merging.q");

        Path archive = dir.resolve("shop.sluice");
        run("tenant export " + shop.name() + " --file " + archive);
        run("tenant import --as merging --file " + archive);
        assertThat(new JsonObject(node.local().admin("GET", "/v1/tenants/merging/groups/g/queues/amq.merging.q", ""))
                        .getString("mergesInto"))
                .isEqualTo("q");
        node.local().admin("PATCH", "/v1/tenants/merging" + QUEUE, "{\"maxMessages\":0}");
        assertThat(run("queue undelete merging g/q --merge")).contains("merged the deleted queue");
        assertThat(new JsonObject(node.local().admin("GET", "/v1/tenants/merging" + QUEUE, "")).getLong("depth"))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"1,q,''", "2,q,''", "1,other,''", "1,q,' --subscription s'"})
    void anUndeletionReportsWhatANewPolicyDrops(int partitions, String name, String subscription) throws Exception {
        fill(
                "{'form':'topic','subscriptions':{'s':'#'},'partitions':" + partitions + "}",
                Message.of("old").withKey("k"));
        admin("PATCH", QUEUE, "{'subscriptions':{}}");
        run("queue delete g/q --yes" + subscription);
        limitByPolicy("^" + name, 1);
        String undelete = "queue undelete g/q" + subscription + (name.equals("q") ? "" : " --as " + name);
        String loss = subscription.isEmpty() ? "drops 2 of 3 messages" : "loses up to 2 messages";

        assertThat(run(undelete + " --dry-run")).contains("! g", loss);
        assertThat(run(undelete + " --keep-messages")).contains("the change drops messages");
        assertThat(run(undelete)).contains("undeleted", loss);
    }

    @ParameterizedTest
    @CsvSource({"600000,1,true", "600000,3,false", "0,1,false"})
    void aMergeReportsWaitingMessagesWithTheirOwnTtl(long ttlMs, int limit, boolean drops) throws Exception {
        fill("{}", Message.of("old").withTtlMs(ttlMs));
        admin("DELETE", QUEUE, "");
        shop.createQueue("g/q", "{\"maxMessages\":" + limit + "}");

        assertThat(run("queue undelete g/q --merge --keep-messages" + (drops ? "" : " --dry-run")))
                .containsPattern(drops ? "drops messages.*own time to live drops up to 2" : "drops: false");
    }

    @ParameterizedTest
    @CsvSource({"auto-delete,when its last consumer leaves", "x-expires,after 600000 ms", "policy,after 700000 ms"})
    void aMergeReportsASuccessorThatIsDeletedAutomatically(String cause, String when) throws Exception {
        try (Connection connection = connect()) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("mail", false, false, true, null);
            channel.basicPublish("", "mail", null, new byte[1]);
            channel.waitForConfirmsOrDie();
            admin("DELETE", "/groups/amqp/local-queues/mail", "");
            admin("POST", "/groups/amqp/policies", "{'name':'p','pattern':'^mail','definition':{'expires':700000}}");
            channel.queueDeclare(
                    "mail",
                    false,
                    false,
                    cause.equals("auto-delete"),
                    cause.equals("x-expires") ? java.util.Map.of(cause, 600_000) : null);

            assertThat(run("queue undelete amqp/mail --merge --keep-messages"))
                    .contains("the change drops messages", "is deleted " + when, "up to 1 merged message");
        }
    }

    @Test
    void aMergeOfLocalQueuesGoesOnAndIsFinishedLater() throws Exception {
        try (Connection connection = connect()) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("mail", false, false, true, null);
            channel.queueBind("mail", "amq.topic", "mail.#");
            for (int i = 0; i < 3; i++) {
                channel.basicPublish("amq.topic", "mail.out", null, new byte[1]);
            }
            channel.waitForConfirmsOrDie();
            admin("DELETE", "/groups/amqp/local-queues/mail", "");
            channel.queueDeclare("mail", false, false, true, java.util.Map.of("x-max-length", 2));
            String merge = "/groups/amqp/queues/mail/undelete?merge=true";

            assertThat(admin("POST", merge, "").getJsonObject("merge").getLong("left"))
                    .isEqualTo(1);
            channel.queuePurge("mail");
            assertThat(run("queue undelete amqp/mail --merge")).contains("merged");
            channel.basicPublish("amq.topic", "mail.out", null, new byte[1]);
            channel.waitForConfirmsOrDie();
            assertThat(channel.messageCount("mail")).isEqualTo(2);
            assertThat(run("queue list " + shop.name())).contains("ready").doesNotContain("merging");
        }
    }

    @Test
    void aMergeTakesNoOtherDeletionAndHidesNone() throws Exception {
        fill("{}", Message.of("unwanted"));
        String unwanted = admin("DELETE", QUEUE, "").getJsonObject("kept").getString("id");
        fill("{}", Message.of("first"));
        String first = admin("DELETE", QUEUE, "").getJsonObject("kept").getString("id");
        shop.createQueue("g/q", "{\"maxMessages\":2}");
        assertThat(run("queue undelete g/q --merge")).contains("more than once", first);
        String merge = QUEUE + "/undelete?merge=true&id=";
        assertThat(admin("POST", merge + first + "&dryRun=true", "").encode()).contains("would go to g/q");
        assertThat(admin("POST", merge + first, "").getJsonObject("merge").getLong("left"))
                .isEqualTo(1);

        String second = admin("DELETE", QUEUE, "").getJsonObject("kept").getString("id");
        shop.createQueue("g/q", "{}");
        assertThat(run("queue undelete g/q --merge")).contains("is not merged", "--id " + second);
        assertThat(run("queue undelete g/q --merge --id " + second)).contains("merged the deleted queue");
        assertThat(admin("POST", merge + second, "").getJsonObject("merge").getBoolean("finished"))
                .isTrue();
        assertThat(run("queue undelete g/q --merge")).contains("more than once", unwanted);
        assertThat(depth()).isEqualTo(3);

        admin("DELETE", "/deleted/" + unwanted, "");
        assertThat(run("queue undelete g/q --merge --id " + unwanted)).contains("no deleted queue");
    }

    private String makeKey(String name, String permissions) throws IOException {
        return admin("POST", "/keys", "{'name':'" + name + "','permissions':[" + permissions + "]}")
                .getString("key");
    }

    private String runWith(String secret, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node.local(), shop.name(), secret)
                .withoutAdminToken()
                .call(words);
        return ended.out() + ended.err();
    }

    @Test
    void aPrunedKeyReturnsOnlyByAnUndeletion() throws Exception {
        String secret = makeKey("worker", "'publish:*/*'");
        String weak = makeKey("weak", "'manage:keys'");
        Path file = dir.resolve("tenant.yml");
        String text = "tenant: " + shop.name() + "\nkeys: [{name: weak, permissions: ['manage:keys']},"
                + " {name: %s, permissions: ['publish:*/*']}]";
        String apply = "apply --prune --confine -f " + file;

        Files.writeString(file, text.formatted("wroker"));
        assertThat(run(apply)).contains("to undo: sluice key undelete " + shop.name() + " worker");
        assertThat(run("deleted list")).containsPattern("key +worker");
        Files.writeString(file, text.formatted("worker"));
        assertThat(run(apply)).contains("key worker is recreated, with another secret");
        assertThat(runWith(secret, "key list")).contains("not right");

        assertThat(runWith(weak, "key undelete worker --replace")).contains("does not have itself");
        assertThat(runWith(weak, "key revoke wroker")).contains("does not have itself");
        makeKey("wroker", "'manage:keys'");
        assertThat(runWith(weak, "key revoke wroker")).contains("stays soft-deleted");
        assertThat(run("key list")).doesNotContain("wroker");
        assertThat(run("deleted list")).containsPattern("key +wroker");
        assertThat(run("key undelete worker")).contains("--replace");
        assertThat(run("key undelete worker --replace")).contains("undeleted");
        assertThat(run("key undelete worker --replace")).contains("is valid");
        assertThat(runWith(secret, "key list")).contains("weak");
        assertThat(admin("GET", "/audit", "").encode()).contains("undelete key");

        String id = admin("DELETE", "/keys/worker?keep=true", "")
                .getJsonObject("kept")
                .getString("id");
        assertThat(runWith(weak, "deleted erase --yes " + id)).contains("does not have itself");
        assertThat(run("deleted erase --yes " + id)).contains("erased worker");
        run("key revoke worker");
        admin("DELETE", "/keys/weak?keepMs=1", "");
        assertThat(run("key undelete worker")).contains("no deleted API key");
        Eventually.holds(() -> !admin("GET", "/deleted", "").encode().contains("weak"), () -> "it is still kept");
    }

    @Test
    void quotasAreFreeAtOnceAndTheGracePeriodEnds() throws Exception {
        fill("{}", Message.of(new byte[10_000]));
        admin("PATCH", "", "{'limits':{'queues':1,'storageBytes':20000}}");
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            Callable<Boolean> stores = () -> publisher
                    .publish("q", Message.of("m"))
                    .handle((done, refusal) -> refusal == null)
                    .get();
            Eventually.holds(() -> !stores.call(), () -> "the quota does not hold");
            admin("DELETE", QUEUE, "");
            shop.createQueue("g/q");
            Eventually.holds(stores, () -> "the kept bytes still count");
            assertThat(run("queue undelete g/q --as former"))
                    .as("no quota stops an operator")
                    .contains("undeleted");
            String id = admin("DELETE", "/groups/g/queues/former", "")
                    .getJsonObject("kept")
                    .getString("id");
            assertThat(run("deleted erase " + id + " --yes")).contains("erased g/former");
        }
        admin("DELETE", "/groups/g?keepMs=1", "");
        Eventually.holds(
                () -> admin("GET", "/deleted", "").getJsonArray("deleted").isEmpty(), () -> "it is still kept");
        assertThat(run("group undelete g")).contains("no deleted group g");
    }

    @Test
    void aPublisherGoesOnWhenItsGroupReturns() throws Exception {
        fill("{}", Message.of("m"));
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            Callable<Boolean> stores = () -> publisher
                    .publish("q", Message.of("m"))
                    .handle((done, refusal) -> refusal == null)
                    .get();
            assertThat(stores.call()).isTrue();
            admin("DELETE", "/groups/g", "");
            assertThat(stores.call()).isFalse();
            assertThat(run("queue undelete g/q")).contains("group undelete");
            run("group undelete g");
            Eventually.holds(stores, () -> "the publisher has ended");
        }
        assertThat(depth()).isEqualTo(5);
    }

    @Test
    void anUndeletionNamesExpiredMessagesAndCanHoldThem() throws Exception {
        fill("{'ttlMs':3600000}", Message.of("m"));
        // The hold lets the messages pass their time, however long the deletion takes.
        run("expiry hold " + shop.name());
        admin("PATCH", QUEUE, "{'ttlMs':1}");
        admin("DELETE", QUEUE, "");
        admin("POST", "/expiry/release", "");

        assertThat(run("queue undelete g/q --dry-run")).contains("3 messages have expired");
        assertThat(run("queue undelete g/q --hold-expiry")).contains("expiry is held");
        Eventually.holds(
                () -> node.local()
                        .admin("GET", "/metrics", "")
                        .contains("sluice_expiry_holds{tenant=\"" + shop.name() + "\"} 1"),
                () -> "no metric shows the hold");
        assertThat(depth()).isEqualTo(3);
    }

    @Test
    void aLocalQueueKeepsItsMessagesAndBindingsThroughDefinitionAndDeletions() throws Exception {
        String mail = "/groups/amqp/queues/mail";
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            Map<String, Object> arguments = Map.of("x-expires", 86_400_000, "x-dead-letter-exchange", "amq.fanout");
            channel.queueDeclare("mail", true, false, false, arguments);
            channel.queueBind("mail", "amq.direct", "m");
            assertThat(publish(channel)).isOne();
            assertThat(run("local-queue delete amqp/mail --keep-messages")).contains("is deleted with 1 message");
            assertThatThrownBy(() -> admin("PUT", mail, "{}"))
                    .hasMessageContaining("loses deadLetterExchange=amq.fanout");
            assertThatThrownBy(() -> admin("PUT", mail, "{'form':'topic'}"))
                    .hasMessageContaining("renames the temporary queue");

            admin("PUT", mail + "?keepMessages=true", "{'deadLetterExchange':'amq.fanout'}");
            assertThat(publish(channel)).isEqualTo(2);
            assertThat(channel.queueDeclare("mail", true, false, false, arguments)
                            .getMessageCount())
                    .isEqualTo(2);
            admin("DELETE", mail, "");
            admin("POST", mail + "/undelete", "");
            assertThat(publish(channel)).isEqualTo(3);
            admin("DELETE", "/groups/amqp", "");
            admin("POST", "/groups/amqp/undelete", "");
            assertThat(publish(channel))
                    .as("a new producer replaces the one that the deletion closed")
                    .isEqualTo(4);
        }
    }

    @Test
    void aLocalQueueIsPurgedDeletedAndUndeletedByItsClientsName() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            Map<String, Object> arguments = Map.of("x-expires", 86_400_000, "x-message-ttl", 3_600_000);
            channel.queueDeclare("mail", true, false, false, Map.of());
            channel.queueDeclare("a@host", true, false, false, arguments);
            channel.queueBind("a@host", "amq.direct", "m");
            publish(channel);
            assertThat(run("queue purge amqp/a@host --yes")).contains("the purge drops 1 message");
            assertThat(run("local-queue delete amqp/a@host --keep 1d")).contains("cannot have a grace period");
            publish(channel);

            assertThat(run("local-queue delete amqp/a@host --dry-run")).contains("1 message; to undo");
            assertThat(run("queue delete amqp/a@host --keep 1d --yes")).contains("1 message; to undo");
            publish(channel);
            assertThat(run("queue undelete amqp/a@host")).contains("messages: 1");

            publish(channel);
            assertThat(channel.queueDeclare("a@host", true, false, false, arguments)
                            .getMessageCount())
                    .isEqualTo(2);
            assertThat(run("queue get amqp/a@host --json")).contains("\"ttlMs\":3600000");
        }
    }

    @Test
    void aPruneSparesTheBindingsOfAClientsQueueAndTheirExchanges() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("a@host", true, false, false, Map.of());
            channel.exchangeDeclare("events", "topic", true);
            channel.exchangeDeclare("unused", "topic", true);
            channel.queueBind("a@host", "events", "#");
        }
        Path file = Files.writeString(
                dir.resolve("shop.yaml"),
                "tenant: " + shop.name()
                        + "\ngroups: [{name: amqp, queues: [{name: a@host}], exchanges: [], bindings: []}]");

        assertThat(run("apply --prune --confine --dry-run -f " + file))
                .contains("exchange amqp/unused")
                .doesNotContain("events", "a_host");
    }

    @Test
    void aSeekAndThePurgeOfATenantSayWhatTheyDrop() throws Exception {
        fill("{'form':'stream','subscriptions':{'s':'#'}}", Message.of("m"));
        String seek = "queue seek g/q --subscription s --to ";

        assertThat(run(seek + "latest --keep-messages")).contains("drops messages");
        assertThat(run(seek + "3 --dry-run")).contains("skips up to 2 messages");
        assertThat(run(seek + "latest")).contains("skips up to 3 messages", "--subscription s --to 1");
        assertThat(run(seek + "1 --keep-messages")).contains("moved");

        admin("DELETE", "", "");
        assertThat(run("tenant purge --dry-run " + shop.name())).contains("! deleted tenant", "drops 3 messages");
        assertThat(run("tenant undelete " + shop.name())).contains("undeleted");
    }

    /** Returns the depth of the queue. */
    private static int publish(Channel channel) throws Exception {
        channel.basicPublish("amq.direct", "m", null, new byte[1]);
        channel.waitForConfirmsOrDie(60_000);
        return channel.queueDeclarePassive("mail").getMessageCount();
    }
}
