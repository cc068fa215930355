package io.sluice.mixed.table;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.KafkaClient;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.clients.RabbitClient;
import io.sluice.mixed.clients.RocketMqClient;
import io.sluice.mixed.clients.SqsHttpClient;
import io.sluice.mixed.judge.Judge.Effect;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;

/** What the protocols of other brokers can declare, change and delete. */
final class AdapterRows {
    private static final Function<Dice, JsonObject> NONE = dice -> new JsonObject();

    private AdapterRows() {}

    private interface Call<C> {
        Result on(C client, Stage stage, Operation operation) throws Exception;
    }

    private static <C extends Client> Row row(
            String name, int weight, Protocol protocol, Function<Dice, JsonObject> arguments, Call<C> call) {
        return new Row(
                name,
                weight,
                Effect.CHANGE,
                arguments,
                (stage, operation) ->
                        stage.connected(operation, protocol, (C client) -> call.on(client, stage, operation)));
    }

    static List<Row> rows() {
        return Stream.of(rabbit(), kafka(), sqs(), rocketMq())
                .flatMap(List::stream)
                .toList();
    }

    /** The request names the queue whose messages it drops. */
    private static Result emptied(Stage stage, Operation operation, Result result, String... permissions) {
        if (result.done() && !stage.judge(operation).formOf(operation.target()).isEmpty()) {
            stage.judge(operation).permissions().usedOneOf(operation, operation.target(), permissions);
        }
        return result.emptying(operation.target());
    }

    private static List<Row> rabbit() {
        Protocol amqp = Protocol.AMQP_091;
        return List.of(
                row("amqpDeclare", 18, amqp, AdapterRows::declaration, AdapterRows::declare),
                row(
                        "amqpDelete",
                        4,
                        amqp,
                        NONE,
                        (RabbitClient client, Stage stage, Operation operation) -> emptied(
                                stage,
                                operation,
                                Result.doneIf(client.call(channel -> channel.queueDelete(operation.text("queue")))),
                                "manage",
                                "consume")),
                row(
                        "amqpPurge",
                        2,
                        amqp,
                        NONE,
                        (RabbitClient client, Stage stage, Operation operation) -> emptied(
                                stage,
                                operation,
                                Result.doneIf(client.call(channel -> channel.queuePurge(operation.text("queue")))),
                                "manage",
                                "consume")),
                row("amqpBind", 8, amqp, NONE, AdapterRows::bind),
                row(
                        "amqpDeleteExchange",
                        1,
                        amqp,
                        NONE,
                        (RabbitClient client, Stage stage, Operation operation) ->
                                Result.doneIf(client.call(channel -> channel.exchangeDelete("x")))));
    }

    private static JsonObject declaration(Dice dice) {
        JsonObject arguments = dice.percent(50) ? JsonObject.of("x-expires", 3_600_000) : new JsonObject();
        arguments.mergeIn((JsonObject) dice.any(
                new JsonObject(),
                new JsonObject(),
                JsonObject.of("x-max-length", 2),
                JsonObject.of("x-queue-type", dice.any("quorum", "stream")),
                JsonObject.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dice.otherQueue())));
        return dice.flags("exclusive", 12, "autoDelete", 15).put("arguments", arguments);
    }

    private static Result declare(RabbitClient client, Stage stage, Operation operation) throws IOException {
        JsonObject arguments = operation.object("arguments");
        Target queue = operation.target();
        boolean isNew = stage.judge(operation).formOf(queue).isEmpty();
        boolean done = client.call(channel -> channel.queueDeclare(
                queue.queue(), true, operation.flag("exclusive"), operation.flag("autoDelete"), arguments.getMap()));
        if (done && isNew && arguments.getValue("x-dead-letter-routing-key") instanceof String to) {
            stage.judge(operation).permissions().leads(operation, queue, queue.sibling(to));
        }
        return Result.doneIf(done);
    }

    private static Result bind(RabbitClient client, Stage stage, Operation operation) throws IOException {
        client.call(channel -> channel.exchangeDeclare("x", "fanout", true));
        boolean done = client.call(channel -> channel.queueBind(operation.text("queue"), "x", ""));
        if (done) {
            stage.judge(operation)
                    .permissions()
                    .leads(operation, operation.target().sibling("x"), operation.target());
        }
        return Result.doneIf(done);
    }

    private static List<Row> rocketMq() {
        return List.of(
                row(
                        "rocketMqRoute",
                        6,
                        Protocol.ROCKETMQ,
                        NONE,
                        (RocketMqClient client, Stage stage, Operation operation) ->
                                Result.doneIf(client.queueCount(operation.target()) > 0)),
                row(
                        "rocketMqCreateTopic",
                        4,
                        Protocol.ROCKETMQ,
                        dice -> JsonObject.of("partitions", 1 + dice.below(4)),
                        (RocketMqClient client, Stage stage, Operation operation) ->
                                Result.doneIf(client.createTopic(operation.target(), operation.number("partitions")))));
    }

    private static List<Row> kafka() {
        Protocol kafka = Protocol.KAFKA;
        Function<Dice, JsonObject> partitions = dice -> JsonObject.of("partitions", 1 + dice.below(4));
        return List.of(
                row(
                        "kafkaMetadata",
                        12,
                        kafka,
                        NONE,
                        (KafkaClient client, Stage stage, Operation operation) ->
                                Result.doneIf(client.partitionCount(operation.text("queue"), true) > 0)),
                row("kafkaCreateTopic", 5, kafka, partitions, AdapterRows::createTopic),
                row("kafkaAddPartitions", 2, kafka, partitions, AdapterRows::addPartitions),
                row(
                        "kafkaConfigure",
                        2,
                        kafka,
                        dice -> JsonObject.of("retentionMs", dice.any(200, -1)),
                        AdapterRows::configure),
                row(
                        "kafkaDescribeLogDirs",
                        1,
                        kafka,
                        NONE,
                        (KafkaClient client, Stage stage, Operation operation) ->
                                client.call(new DescribeLogDirsRequestData().setTopics(null), 4)),
                row("kafkaDeleteRecords", 2, kafka, NONE, AdapterRows::deleteRecords),
                row(
                        "kafkaDeleteTopic",
                        3,
                        kafka,
                        NONE,
                        (KafkaClient client, Stage stage, Operation operation) -> emptied(
                                stage,
                                operation,
                                client.call(
                                        new DeleteTopicsRequestData()
                                                .setTopicNames(List.of(operation.text("queue")))
                                                .setTimeoutMs(Client.TIMEOUT_MS),
                                        3),
                                "manage")));
    }

    private static Result createTopic(KafkaClient client, Stage stage, Operation operation) throws IOException {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(operation.text("queue"))
                        .setNumPartitions(operation.number("partitions"))
                        .setReplicationFactor((short) 1));
        return client.call(request, 4);
    }

    private static Result addPartitions(KafkaClient client, Stage stage, Operation operation) throws IOException {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(operation.text("queue"))
                        .setCount(operation.number("partitions"))
                        .setAssignments(null));
        return managed(stage, operation, client.call(request, 1));
    }

    private static Result configure(KafkaClient client, Stage stage, Operation operation) throws IOException {
        var topic = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType((byte) 2)
                .setResourceName(operation.text("queue"));
        topic.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName("retention.ms")
                        .setValue(operation.text("retentionMs")));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(topic);
        return managed(stage, operation, client.call(request, 0));
    }

    private static Result deleteRecords(KafkaClient client, Stage stage, Operation operation) throws IOException {
        var topic = new DeleteRecordsRequestData.DeleteRecordsTopic()
                .setName(operation.text("queue"))
                .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(-1)));
        var request = new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(Client.TIMEOUT_MS);
        return emptied(stage, operation, client.call(request, 1), "manage");
    }

    private static Result managed(Stage stage, Operation operation, Result result) {
        if (result.done()) {
            stage.judge(operation).permissions().used(operation, "manage:" + operation.target());
        }
        return result;
    }

    private static List<Row> sqs() {
        Protocol sqs = Protocol.SQS;
        Function<Dice, JsonObject> other = dice -> JsonObject.of("to", dice.otherQueue());
        return List.of(
                row(
                        "sqsCreateQueue",
                        6,
                        sqs,
                        NONE,
                        (SqsHttpClient client, Stage stage, Operation operation) -> client.call(
                                        "CreateQueue",
                                        JsonObject.of("QueueName", SqsHttpClient.name(operation.target())))
                                .result()),
                row("sqsSetRedrivePolicy", 3, sqs, other, AdapterRows::setRedrivePolicy),
                row("sqsMoveMessages", 3, sqs, other, AdapterRows::moveMessages),
                row(
                        "sqsPurgeQueue",
                        2,
                        sqs,
                        NONE,
                        (SqsHttpClient client, Stage stage, Operation operation) -> emptied(
                                stage,
                                operation,
                                client.call("PurgeQueue", operation.target(), new JsonObject())
                                        .result(),
                                "manage")),
                row(
                        "sqsDeleteQueue",
                        3,
                        sqs,
                        NONE,
                        (SqsHttpClient client, Stage stage, Operation operation) -> emptied(
                                stage,
                                operation,
                                client.call("DeleteQueue", operation.target(), new JsonObject())
                                        .result(),
                                "manage")));
    }

    private static Result setRedrivePolicy(SqsHttpClient client, Stage stage, Operation operation) throws Exception {
        String to = SqsHttpClient.arn(operation.target().sibling(operation.text("to")));
        String policy =
                JsonObject.of("deadLetterTargetArn", to, "maxReceiveCount", 1).encode();
        JsonObject fields = JsonObject.of("Attributes", JsonObject.of("RedrivePolicy", policy));
        return led(
                stage,
                operation,
                client.call("SetQueueAttributes", operation.target(), fields).result());
    }

    private static Result moveMessages(SqsHttpClient client, Stage stage, Operation operation) throws Exception {
        String to = SqsHttpClient.arn(operation.target().sibling(operation.text("to")));
        JsonObject fields = JsonObject.of("SourceArn", SqsHttpClient.arn(operation.target()), "DestinationArn", to);
        return led(stage, operation, client.call("StartMessageMoveTask", fields).result());
    }

    private static Result led(Stage stage, Operation operation, Result result) {
        if (result.done()) {
            Target from = operation.target();
            stage.judge(operation).permissions().leads(operation, from, from.sibling(operation.text("to")));
        }
        return managed(stage, operation, result);
    }
}
