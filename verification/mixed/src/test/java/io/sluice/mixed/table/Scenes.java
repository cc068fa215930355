package io.sluice.mixed.table;

import io.sluice.mixed.judge.ShareRule;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Draws several rows together, for states that single draws seldom reach: a full queue, a used-up quota, a deletion
 * that is undone. A scene expects nothing; the judge sees only its operations.
 */
final class Scenes {
    private final Table table;
    private final Dice dice;

    Scenes(Table table, Dice dice) {
        this.table = table;
        this.dice = dice;
    }

    List<Operation> any() {
        ConsumerScenes consumers = new ConsumerScenes(this, dice);
        List<Supplier<List<Operation>>> scenes = List.of(
                this::localQueue,
                this::localQueue,
                this::fullQueue,
                this::fullQueue,
                consumers::competingConsumers,
                consumers::competingConsumers,
                consumers::changedPrefetch,
                consumers::hungConsumers,
                consumers::addedConsumers,
                this::narrowKey,
                this::narrowKey,
                this::tightStorage,
                this::tightDefinitions,
                this::undoneDeletion,
                this::undeletionUnderPolicy,
                this::stream,
                this::pulsarTopic,
                this::openTransaction,
                this::openTransaction,
                this::lateEnd,
                this::resetGroup,
                this::waitingMessages,
                this::sharedStream,
                this::subscriptions,
                this::undoneSubscription,
                this::changedSubscription,
                this::exchange,
                this::absentTenant);
        return dice.of(scenes).get();
    }

    Operation drawn(String name) {
        return table.draw(dice, name);
    }

    Operation oneOf(String... names) {
        return drawn(dice.of(List.of(names)));
    }

    Operation byApp(String name) {
        return drawn(name).with("key", Dice.FULL_KEY);
    }

    Operation plain(String name) {
        return drawn(name).with("key", Operation.OPERATOR).with("query", new JsonObject());
    }

    private Operation purged(String queue) {
        return plain("deleteQueue").with("queue", queue).with("query", JsonObject.of("purge", true));
    }

    List<Operation> fresh(String queue, JsonObject options) {
        return List.of(
                purged(queue),
                plain("putQueue")
                        .with("queue", queue)
                        .with("body", options)
                        .with("query", JsonObject.of("force", true)));
    }

    private Operation limit(String quota, Object value) {
        return plain("patchTenant").with("body", JsonObject.of("limits", JsonObject.of(quota, value)));
    }

    Operation backlog(int count) {
        return byApp("publish")
                .with("protocol", dice.any("HTTP", "JSON", "BINARY", "NAMED"))
                .with("count", count)
                .with("bytes", 0);
    }

    /** Flattens operations and lists of them. */
    static List<Operation> scene(Object... parts) {
        return Stream.of(parts)
                .flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
                .map(Operation.class::cast)
                .toList();
    }

    List<Operation> onboarding(int queueCount) {
        List<JsonObject> groups = new ArrayList<>();
        Dice.GROUPS.forEach(name -> groups.add(JsonObject.of("name", name)));
        groups.add(JsonObject.of(
                "name",
                "mqtt",
                "queues",
                List.of(JsonObject.of("name", "topics", "form", "topic", "keySyntax", "mqtt"))));
        List<Operation> operations = new ArrayList<>();
        operations.add(plain("putTenant").with("body", JsonObject.of("plan", "unlimited", "groups", groups)));
        List<String> all = List.of("publish:*/*", "consume:*/*", "manage:*/*", "manage:keys");
        operations.add(plain("makeKey").with("body", Definitions.key(Dice.FULL_KEY, all)));
        Dice.RANDOM_KEYS.forEach(key ->
                operations.add(plain("makeKey").with("body", Definitions.key(key, dice.permissions()))));
        operations.add(plain("moveGroup").with("group", "kafka"));
        for (String group : Dice.GROUPS) {
            Dice.QUEUES
                    .subList(0, queueCount)
                    .forEach(queue -> operations.add(
                            plain("putQueue").with("group", group).with("queue", queue)));
        }
        return operations;
    }

    /** A name that a local queue has, and that somebody else wants. */
    private List<Operation> localQueue() {
        return scene(
                purged(dice.target().queue()),
                byApp("amqpDeclare").with("arguments", JsonObject.of("x-expires", 3_600_000)),
                backlog(3),
                oneOf(
                        "kafkaMetadata",
                        "kafkaMetadata",
                        "kafkaCreateTopic",
                        "sqsCreateQueue",
                        "putQueue",
                        "putDefinition",
                        "deleteLocalQueue",
                        "purgeLocalQueue"));
    }

    /** A change while confirmed messages wait in an outbox for room. */
    private List<Operation> fullQueue() {
        boolean partitions = dice.percent(50);
        Operation change = dice.percent(50)
                ? drawn("patchQueue")
                        .with(
                                "body",
                                dice.percent(70) ? JsonObject.of("overflow", "drop-oldest") : Definitions.option(dice))
                        .with("query", JsonObject.of("keepMessages", true))
                : oneOf("deleteQueue", "deleteQueue", "purgeQueue", "moveGroup");
        return scene(
                fresh(dice.target().queue(), JsonObject.of("maxMessages", 2, "partitions", partitions ? 3 : 1)),
                partitions
                        ? List.of(
                                backlog(1).with("protocol", "NAMED"),
                                byApp("transact")
                                        .with("from", dice.target().group())
                                        .with("count", 12)
                                        .with("keys", 6))
                        : byApp("transact").with("count", 5),
                change,
                dice.percent(50) ? drawn("idle") : List.of(),
                drawn("undeleteQueue"));
    }

    /** A key with a few permissions on two queues tries to lead messages from one to the other. */
    private List<Operation> narrowKey() {
        Target from = dice.target();
        String to = dice.otherQueue();
        String key = "narrow" + dice.below(1000);
        List<String> permissions = new ArrayList<>(List.of("manage:" + from));
        Stream.of("consume:" + from.sibling(to), "manage:" + from.sibling(to))
                .filter(one -> dice.percent(70))
                .forEach(permissions::add);
        if (dice.percent(30)) {
            permissions.add("publish:" + from);
        }
        Object attempt = dice.any(
                drawn("redrive").with("key", key).with("body", JsonObject.of("to", to)),
                drawn("patchQueue")
                        .with("key", key)
                        .with("query", new JsonObject())
                        .with(
                                "body",
                                JsonObject.of("maxMessages", 1, "overflow", "dead-letter", "deadLetterQueue", to)),
                scene(
                        purged(to),
                        plain("deleteQueue").with("key", key),
                        drawn("undeleteQueue").with("key", key).with("query", JsonObject.of("as", to))),
                scene(
                        byApp("amqpBind"),
                        drawn("bind").with("key", key),
                        drawn("amqpBind").with("key", key).with("queue", to),
                        byApp("route")),
                scene(
                        drawn("sqsSetRedrivePolicy").with("key", key).with("to", to),
                        byApp("consume").with("slot", 0),
                        drawn("settle").with("slot", 0).with("how", "DISCARD")));
        return scene(
                fresh(from.queue(), new JsonObject()),
                fresh(to, new JsonObject()),
                plain("makeKey").with("body", Definitions.key(key, permissions)),
                backlog(3),
                attempt,
                drawn("consume").with("key", key).with("queue", to));
    }

    private List<Operation> tightStorage() {
        String other = dice.otherQueue();
        return scene(
                fresh(dice.target().queue(), new JsonObject()),
                fresh(other, new JsonObject()),
                backlog(4).with("bytes", 10_000),
                limit("storageBytes", 50_000),
                plain("deleteQueue"),
                drawn("awaitReport"),
                backlog(4 + 2 * dice.below(2)).with("bytes", 10_000).with("queue", other),
                drawn("awaitReport"),
                dice.percent(60)
                        ? byApp("undeleteQueue").with("query", new JsonObject())
                        : oneOf("publish", "transact").with("queue", other),
                limit("storageBytes", "unlimited"));
    }

    private List<Operation> tightDefinitions() {
        String quota = (String) dice.any("queues", "queues", "groups");
        return scene(
                quota.equals("queues") ? plain("deleteQueue") : plain("deleteGroup"),
                limit(quota, 2),
                drawn("awaitReport"),
                oneOf(
                        "putQueue",
                        "putGroup",
                        "undeleteQueue",
                        "undeleteGroup",
                        "amqpDeclare",
                        "kafkaMetadata",
                        "sqsCreateQueue",
                        "publish",
                        "putDefinition"),
                limit(quota, "unlimited"),
                plain(quota.equals("queues") ? "undeleteQueue" : "undeleteGroup"));
    }

    private List<Operation> stream() {
        return scene(
                purged(dice.target().queue()),
                byApp("kafkaCreateTopic"),
                drawn("publish").with("protocol", dice.any("KAFKA", "KAFKA", "ROCKETMQ")),
                drawn("publish"),
                drawn("consume")
                        .with("protocol", dice.any("KAFKA", "KAFKA_MEMBER", "ROCKETMQ"))
                        .with("slot", 0),
                drawn("settle").with("slot", 0),
                oneOf("kafkaAddPartitions", "kafkaConfigure", "kafkaDeleteRecords", "kafkaDeleteTopic", "patchQueue"));
    }

    /** Two consumers of one Pulsar subscription, and one of any protocol, read a stream while it changes. */
    List<Operation> pulsarTopic() {
        Operation consume = byApp("consume").with("protocol", "PULSAR");
        return scene(
                dice.any(
                        freshStream(dice.target().queue()),
                        scene(purged(dice.target().queue()), byApp("pulsarCreateTopic")),
                        scene(purged(dice.target().queue()), byApp("pulsarOpenProducer"))),
                byApp("pulsarBatch").with("count", 6),
                byApp("pulsarDelay"),
                byApp("pulsarAckDelayed"),
                consume.with("slot", 0),
                consume.with("slot", 1),
                backlog(4),
                drawn("take").with("slot", 1),
                drawn("settle").with("slot", 0),
                byApp("consume").with("slot", 2),
                oneOf("pulsarPolicy", "pulsarPolicy", "pulsarManage", "pulsarStats"),
                drawn("pulsarBatch"),
                oneOf("pulsarAddPartitions", "pulsarSeek", "pulsarUnsubscribe", "patchQueue", "moveGroup", "restart"),
                drawn("settle").with("slot", 0),
                drawn("settle").with("slot", 1),
                drawn("pulsarRead"));
    }

    private List<Operation> freshStream(String queue) {
        return fresh(
                queue,
                dice.flags("compact", 15)
                        .put("form", "stream")
                        .put("partitions", 1 + dice.below(3))
                        .put("subscriptions", JsonObject.of("s", "#")));
    }

    /** A consumer group is reset between its commits. */
    private List<Operation> resetGroup() {
        return scene(
                freshStream(dice.target().queue()),
                byApp("consume").with("slot", 0).with("protocol", dice.any("KAFKA", "KAFKA_MEMBER", "ROCKETMQ")),
                backlog(4),
                drawn("take").with("slot", 0),
                drawn("settle").with("slot", 0),
                byApp("resetOffsets"),
                drawn("take").with("slot", 0),
                drawn("resetOffsets"));
    }

    /** A transaction of Kafka stays open while its topics change. It may end while they are deleted. */
    List<Operation> openTransaction() {
        Operation write = byApp("kafkaWrite");
        Operation end = drawn("kafkaEnd").with("id", write.text("id"));
        Operation forced = plain("patchQueue").with("query", JsonObject.of("force", true));
        Object meanwhile = dice.any(
                scene(plain("deleteQueue"), dice.any(end, List.of()), byApp("undeleteQueue")),
                scene(plain("deleteGroup"), plain("undeleteGroup")),
                scene(
                        plain("deleteQueue"),
                        plain("putQueue"),
                        plain("undeleteQueue").with("query", JsonObject.of("as", "d"))),
                absentTenant(),
                forced.with("body", JsonObject.of("partitions", 4)),
                forced.with("body", JsonObject.of("form", dice.any("work", "topic", "state"))),
                oneOf("purgeQueue", "kafkaDeleteRecords", "kafkaConfigure", "purgeSubscription", "seekSubscription"),
                oneOf("moveGroup", "patchGroup", "patchQueue", "redrive", "discardMessages"),
                drawn("restart"),
                drawn("resetOffsets"),
                drawn("abortTransaction").with("body", JsonObject.of("id", write.text("id"))),
                byApp("kafkaFence").with("id", write.text("id")),
                scene(byApp("kafkaWrite"), drawn("kafkaEnd")));
        return scene(
                freshStream(dice.target().queue()),
                freshStream(write.text("also")),
                byApp("consume").with("slot", 0),
                write,
                backlog(2),
                meanwhile,
                dice.any(write, drawn("take").with("slot", 0)),
                end,
                drawn("take").with("slot", 0));
    }

    /** Scheduled and prepared messages wait while their queue changes, and are then decided. */
    List<Operation> waitingMessages() {
        Operation forced = plain("patchQueue").with("query", JsonObject.of("force", true));
        JsonObject options = JsonObject.of("form", dice.any("work", "work", "topic", "stream", "state"));
        Object meanwhile = dice.any(
                scene(plain("deleteQueue"), byApp("commit"), plain("undeleteQueue")),
                forced.with("body", JsonObject.of("partitions", 4)),
                forced.with("body", JsonObject.of("maxMessages", 1)),
                oneOf("purgeQueue", "moveGroup", "patchGroup", "patchQueue"),
                drawn("restart"));
        return scene(
                fresh(dice.target().queue(), options.put("partitions", 1 + dice.below(3))),
                Stream.of("schedule", "prepare", "prepare", "schedule", "prepare")
                        .map(this::byApp)
                        .toList(),
                meanwhile,
                Stream.of("cancel", "commit", "rollBack", "checkBack")
                        .map(this::byApp)
                        .toList(),
                byApp("consume").with("slot", 0));
    }

    private static Operation byReader(Operation operation) {
        return operation.with("tenant", 1 - operation.tenant());
    }

    /** The other tenant copies a stream with an open transaction, perhaps so slowly that a change finds it at work. */
    List<Operation> sharedStream() {
        Target into = ShareRule.targetOf(dice.target());
        Operation offer = byApp("putOffer").with("query", new JsonObject());
        Operation accept = byReader(byApp("putLink"));
        Operation write = byApp("kafkaWrite");
        String rate = "publish.messagesPerSecond";
        return scene(
                freshStream(dice.target().queue()),
                backlog(4),
                byReader(plain("putGroup").with("group", into.group()).with("body", new JsonObject())),
                byReader(plain("putQueue")
                        .with("group", into.group())
                        .with("queue", into.queue())
                        .with("body", JsonObject.of("form", "stream"))),
                dice.percent(50) ? byReader(limit(rate, JsonObject.of("rate", 20, "burst", 1))) : List.of(),
                dice.any(scene(offer, accept), scene(accept.with("query", JsonObject.of("wait", true)), offer)),
                backlog(10),
                aroundLink(),
                write,
                backlog(4),
                aroundLink(),
                drawn("kafkaEnd").with("id", write.text("id")),
                byReader(limit(rate, "unlimited")),
                backlog(4),
                drawn("compareCopies"));
    }

    private Object aroundLink() {
        return dice.any(
                drawn("restart").with("kill", true),
                drawn("restart"),
                plain("moveGroup"),
                byReader(plain("moveGroup").with("group", ShareRule.GROUP)),
                scene(byApp("revokeOffer"), backlog(4), drawn("compareCopies"), byApp("putOffer")),
                scene(byApp("revokeOffer"), backlog(4), oneOf("restart", "patchQueue"), byApp("putOffer")),
                scene(byApp("putOffer"), backlog(4)),
                scene(byReader(byApp("removeLink")), backlog(2), byReader(byApp("putLink"))),
                plain("patchQueue")
                        .with("query", JsonObject.of("force", true))
                        .with("body", JsonObject.of("partitions", 4)),
                scene(plain("deleteQueue"), byApp("undeleteQueue")),
                oneOf("purgeQueue", "kafkaDeleteRecords", "patchGroup", "patchQueue"),
                absentTenant(),
                scene(byReader(plain("suspendTenant")), backlog(3), byReader(plain("resumeTenant"))),
                scene(
                        byReader(limit("messageBytes", 2_000)),
                        backlog(1).with("bytes", 3_000),
                        drawn("compareCopies"),
                        byReader(drawn("skipLinkMessage")),
                        byReader(limit("messageBytes", "unlimited"))),
                narrowSharingKeys());
    }

    /** Keys that may lack one permission change the offer and the link. */
    private List<Operation> narrowSharingKeys() {
        String key = "narrow" + dice.below(1000);
        Target into = ShareRule.targetOf(dice.target());
        List<String> permissions = Stream.of(
                        "manage:keys", "consume:" + dice.target(), "manage:" + into, "publish:" + into)
                .filter(one -> dice.percent(60))
                .toList();
        Operation makeKey = plain("makeKey").with("body", Definitions.key(key, permissions));
        return scene(
                makeKey,
                byReader(makeKey),
                oneOf("putOffer", "revokeOffer").with("key", key),
                byReader(oneOf("putLink", "removeLink").with("key", key)));
    }

    /** The end of one transaction arrives while the next is open. */
    private List<Operation> lateEnd() {
        return scene(
                freshStream(dice.target().queue()),
                Stream.of(
                                byApp("kafkaWrite"),
                                drawn("kafkaEnd").with("delayed", true),
                                byApp("kafkaWrite"),
                                drawn("kafkaLateEnd"),
                                drawn("kafkaEnd"))
                        .map(each -> each.with("id", "p"))
                        .toList(),
                byApp("consume").with("protocol", "KAFKA_MEMBER"));
    }

    private List<Operation> subscriptions() {
        return scene(
                fresh(
                        dice.target().queue(),
                        JsonObject.of(
                                "form",
                                dice.any("topic", "stream", "state"),
                                "subscriptions",
                                JsonObject.of("s", "#"))),
                drawn("consume").with("subscription", "t"),
                backlog(6),
                oneOf(
                        "patchSubscription",
                        "putSubscriptionMode",
                        "deleteSubscription",
                        "purgeSubscription",
                        "seekSubscription",
                        "reconnect"),
                drawn("putQueue"));
    }

    /** Each selector matches all messages, since the judge expects every message in every subscription. */
    private List<Operation> changedSubscription() {
        JsonObject declared = JsonObject.of("s", "#", "t", "#");
        Supplier<Operation> change = () -> plain("patchQueue")
                .with("body", JsonObject.of("selectors", JsonObject.of("s", "none" + dice.below(3) + " IS NULL")));
        return scene(
                fresh(
                        dice.target().queue(),
                        JsonObject.of("form", dice.any("topic", "stream"), "subscriptions", declared)),
                backlog(6),
                drawn("consume").with("subscription", "s"),
                change.get(),
                backlog(3),
                oneOf("patchQueue", "moveGroup", "restart", "reconnect"),
                change.get());
    }

    private List<Operation> undoneSubscription() {
        String queue = dice.target().queue();
        return scene(
                fresh(
                        queue,
                        JsonObject.of("form", dice.any("topic", "stream"), "subscriptions", JsonObject.of("s", "#"))),
                plain("patchQueue").with("body", JsonObject.of("subscriptions", new JsonObject())),
                backlog(6),
                drawn("deleteSubscription").with("path", JsonObject.of("subscription", "s")),
                oneOf("publish", "putQueue", "moveGroup", "restart", "purgeQueue"),
                drawn("undeleteSubscription").with("path", JsonObject.of("subscription", "s")));
    }

    private List<Operation> exchange() {
        return scene(
                byApp("amqpBind"),
                drawn("bind").with("queue", dice.otherQueue()),
                drawn("route"),
                oneOf("unbind", "deleteExchange", "putPolicy"),
                drawn("route"));
    }

    private List<Operation> undoneDeletion() {
        if (dice.percent(30)) {
            return mergedDeletion();
        }
        String kind = (String) dice.any("Queue", "Queue", "Group");
        return scene(
                drawn("publish"),
                drawn("delete" + kind),
                oneOf("publish", "putQueue", "moveGroup", "restart", "take"),
                drawn("undelete" + kind));
    }

    /** The policy matches every queue, or only the internal name of a merge source. */
    private List<Operation> undeletionUnderPolicy() {
        JsonObject options = JsonObject.of("form", "work", "partitions", dice.any(1, 1, 2));
        JsonObject policy = JsonObject.of(
                "name", "p", "pattern", dice.any(".", "^amq"), "definition", JsonObject.of("max-length", 2));
        return scene(
                fresh(dice.target().queue(), options),
                backlog(6),
                plain("deleteQueue"),
                plain("putPolicy").with("body", policy),
                dice.percent(60) ? plain("putQueue").with("body", options) : List.of(),
                byApp("undeleteQueue")
                        .with("query", dice.flags("keepMessages", 25).put("merge", true)),
                oneOf("take", "publish", "moveGroup", "restart"));
    }

    private List<Operation> mergedDeletion() {
        return scene(
                drawn("publish"),
                drawn("deleteQueue"),
                drawn("putQueue"),
                oneOf("publish", "moveGroup", "restart", "take"),
                drawn("undeleteQueue").with("query", JsonObject.of("merge", true)));
    }

    private List<Operation> absentTenant() {
        Operation meanwhile = oneOf("publish", "consume", "putQueue", "restart");
        return scene(dice.any(
                scene(drawn("suspendTenant"), meanwhile, plain("resumeTenant")),
                scene(drawn("deleteTenant"), meanwhile, plain("undeleteTenant")),
                scene(
                        drawn("exportTenant"),
                        plain("deleteTenant"),
                        drawn("purgeTenant"),
                        plain("importTenant"),
                        plain("undeleteTenant"))));
    }
}
