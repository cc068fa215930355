package io.sluice.engines.flink;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A job in a local cluster that writes each record "WORD ROUND" with the rounds that its word has had so far. */
final class FlinkTally {
    private FlinkTally() {}

    /** Takes the clients' properties file, the sink's guarantee, and the record at which the job fails once. */
    public static void main(String[] args) throws Exception {
        Properties client = new Properties();
        client.load(new StringReader(Files.readString(Path.of(args[0]))));
        Configuration loopback = new Configuration();
        for (String name : List.of(
                "rest.address",
                "rest.bind-address",
                "jobmanager.bind-host",
                "taskmanager.host",
                "taskmanager.bind-host")) {
            loopback.setString(name, "127.0.0.1");
        }
        StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(2, loopback);
        env.enableCheckpointing(1000);
        env.fromSource(source(client), WatermarkStrategy.noWatermarks(), "words")
                .keyBy(line -> line.split(" ")[0])
                .map(new AddRound(args[2]))
                .sinkTo(sink(client, DeliveryGuarantee.valueOf(args[1])));
        env.execute("tally");
    }

    // Flink's API takes an enum that Kafka has deprecated.
    @SuppressWarnings("deprecation")
    private static KafkaSource<String> source(Properties client) {
        return KafkaSource.<String>builder()
                .setProperties(client)
                .setGroupId("flink")
                .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.EARLIEST))
                .setTopics("words")
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
    }

    private static KafkaSink<String> sink(Properties client, DeliveryGuarantee guarantee) {
        return KafkaSink.<String>builder()
                .setKafkaProducerConfig(client)
                .setDeliveryGuarantee(guarantee)
                .setTransactionalIdPrefix("tally")
                .setRecordSerializer((result, context, timestamp) -> {
                    String[] fields = result.split("=");
                    return new ProducerRecord<>(
                            "aggregates",
                            fields[0].getBytes(StandardCharsets.UTF_8),
                            fields[1].getBytes(StandardCharsets.UTF_8));
                })
                .build();
    }

    private static final class AddRound extends RichMapFunction<String, String> {
        private static final long serialVersionUID = 1;

        private final String failingRecord;
        private transient ValueState<Long> rounds;

        AddRound(String failingRecord) {
            this.failingRecord = failingRecord;
        }

        @Override
        public void open(OpenContext context) {
            rounds = getRuntimeContext().getState(new ValueStateDescriptor<>("rounds", Long.class));
        }

        @Override
        public String map(String line) throws IOException {
            if (line.equals(failingRecord) && getRuntimeContext().getTaskInfo().getAttemptNumber() == 0) {
                throw new IOException("planned failure at " + line);
            }
            long round = 1L << Integer.parseInt(line.split(" ")[1]);
            rounds.update(Objects.requireNonNullElse(rounds.value(), 0L) | round);
            return line + "=" + rounds.value();
        }
    }
}
