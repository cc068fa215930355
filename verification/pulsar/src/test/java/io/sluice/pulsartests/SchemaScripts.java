package io.sluice.pulsartests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.schema.SchemaDefinition;
import org.apache.pulsar.common.schema.KeyValueEncodingType;

/** Scripts that change the schema of a topic. */
final class SchemaScripts {
    private static final String AMOUNT = "{'name':'amount','type':'int'}";
    private static final String LONG = "{'name':'amount','type':'long'}";
    private static final String TEXT = "{'name':'amount','type':'string'}";
    private static final String OPTIONAL = AMOUNT + ",{'name':'note','type':['null','string'],'default':null}";
    private static final String REQUIRED = AMOUNT + ",{'name':'note','type':['null','string']}";
    private static final String STRATEGY = "/schemaCompatibilityStrategy";

    /** A value with a schema. */
    public static final class Payment {
        public int amount;
    }

    /** Its schema is incompatible with that of a payment. */
    public static final class Remark {
        public String amount = "many";
    }

    private SchemaScripts() {}

    static void addTo(Map<String, Script.Steps> scripts) {
        scripts.put("evolution-avro", script -> evolution(script, false));
        scripts.put("evolution-json", script -> evolution(script, true));
        scripts.put("evolution-types", SchemaScripts::types);
        scripts.put("evolution-pairs", SchemaScripts::keysAndValues);
        scripts.put("evolution-consumers", SchemaScripts::consumersFirst);
        scripts.put("evolution-partitions", SchemaScripts::partitions);
        scripts.put("evolution-strategies", SchemaScripts::strategies);
    }

    private static SchemaDefinition<Object> record(String fields) {
        String text = "{'type':'record','name':'Payment','fields':[" + fields + "]}";
        return SchemaDefinition.builder().withJsonDef(text.replace('\'', '"')).build();
    }

    private static Schema<Object> avro(String fields) {
        return Schema.AVRO(record(fields));
    }

    private static void produce(Script script, String what, String topic, Schema<?> schema) {
        script.attempt(
                "a producer " + what,
                () -> script.client.newProducer(schema).topic(topic).create().close());
    }

    private static void consume(Script script, String what, String topic, Schema<?> schema) {
        script.attempt(
                "a consumer " + what,
                () -> script.client
                        .newConsumer(schema)
                        .topic(topic)
                        .subscriptionName("s")
                        .subscribe()
                        .close());
    }

    private static void evolution(Script script, boolean json) {
        for (String fields : List.of(AMOUNT, TEXT, LONG, "", REQUIRED, OPTIONAL, REQUIRED, AMOUNT)) {
            Schema<?> schema = json ? Schema.JSON(record(fields)) : avro(fields);
            produce(script, "of [" + fields + "]", script.topic, schema);
            consume(script, "of [" + fields + "]", script.topic, schema);
        }
    }

    private static void types(Script script) throws Exception {
        Producer<Payment> producer = script.client
                .newProducer(Schema.AVRO(Payment.class))
                .topic(script.topic)
                .create();
        for (Schema<?> schema : List.of(Schema.JSON(Payment.class), Schema.STRING, Schema.BYTES)) {
            produce(script, "of " + schema.getSchemaInfo().getType(), script.topic, schema);
            consume(script, "of " + schema.getSchemaInfo().getType(), script.topic, schema);
        }
        script.attempt(
                "a message of bytes",
                () -> producer.newMessage(Schema.BYTES)
                        .value("b".getBytes(UTF_8))
                        .send());
        script.attempt(
                "a message with an incompatible schema",
                () -> producer.newMessage(Schema.AVRO(Remark.class))
                        .value(new Remark())
                        .send());
        String path = "schemas/public/default/" + script.topic + "/schema";
        script.note("DELETE schema", script.admin.status("DELETE", path, ""));
        produce(script, "of STRING after that", script.topic, Schema.STRING);
        produce(script, "of INT64 after that", script.topic, Schema.INT64);
        produce(script, "of the first schema after that", script.topic, Schema.AVRO(Payment.class));
    }

    private static void keysAndValues(Script script) {
        produce(script, "of a pair", script.topic, Schema.KeyValue(Schema.STRING, avro(AMOUNT)));
        produce(script, "with another plain type of key", script.topic, Schema.KeyValue(Schema.INT32, avro(AMOUNT)));
        produce(script, "with another value", script.topic, Schema.KeyValue(Schema.STRING, avro(TEXT)));
        consume(script, "with another value", script.topic, Schema.KeyValue(Schema.STRING, avro(TEXT)));
        produce(script, "with a further field", script.topic, Schema.KeyValue(Schema.STRING, avro(OPTIONAL)));
        produce(
                script,
                "with another encoding",
                script.topic,
                Schema.KeyValue(Schema.STRING, avro(OPTIONAL), KeyValueEncodingType.SEPARATED));
        produce(script, "of the value alone", script.topic, avro(AMOUNT));
    }

    private static void consumersFirst(Script script) throws Exception {
        consume(script, "of any schema", script.topic, Schema.AUTO_CONSUME());
        consume(script, "of a new topic", script.topic, avro(AMOUNT));
        produce(script, "that it cannot read", script.topic, avro(TEXT));
        produce(script, "that it can read", script.topic, avro(OPTIONAL));

        String plain = script.topic + "-plain";
        script.client.newProducer().topic(plain).create().send("b".getBytes(UTF_8));
        consume(script, "with a schema, of a topic that has only bytes", plain, avro(AMOUNT));
        produce(script, "with a schema, of a topic that has only bytes", plain, avro(TEXT));
    }

    private static void partitions(Script script) throws Exception {
        script.createPartitions(script.topic, 3);
        List<CompletableFuture<String>> racers = Stream.of(AMOUNT, TEXT)
                .map(fields -> script.client
                        .newProducer(avro(fields))
                        .topic(script.topic + "-partition-" + (fields.equals(TEXT) ? 1 : 0))
                        .createAsync()
                        .handle((producer, failure) -> failure == null ? "accepted" : "refused"))
                .toList();
        script.note(
                "two producers that race",
                racers.stream().map(CompletableFuture::join).sorted().toList());
        Schema<?> third = avro("{'name':'amount','type':'boolean'}");
        produce(script, "of a further partition", script.topic + "-partition-2", third);
        produce(script, "of all partitions", script.topic, third);
    }

    private static void strategies(Script script) throws Exception {
        String namespace = "namespaces/public/" + script.topic;
        String topic = "persistent://public/" + script.topic + "/payments";
        script.note("PUT namespace", script.admin.status("PUT", namespace, ""));
        script.note(
                "its strategy",
                script.admin.call("GET", namespace + STRATEGY, "").body());
        for (String strategy : List.of(
                "BACKWARD",
                "FORWARD",
                "FULL_TRANSITIVE",
                "BACKWARD_TRANSITIVE",
                "ALWAYS_INCOMPATIBLE",
                "ALWAYS_COMPATIBLE")) {
            script.note("PUT " + strategy, script.admin.status("PUT", namespace + STRATEGY, '"' + strategy + '"'));
            script.note(
                    "its strategy",
                    script.admin.call("GET", namespace + STRATEGY, "").body());
            String own = topic + "-" + strategy;
            for (String fields : List.of(AMOUNT, OPTIONAL, REQUIRED, LONG, "")) {
                produce(script, "of [" + fields + "]", own, avro(fields));
            }
            consume(script, "of a text", own, avro(TEXT));
            produce(script, "of STRING", own, Schema.STRING);
        }
    }
}
