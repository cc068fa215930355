package io.sluice.engines.flink;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Properties;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A job in a local cluster that writes each record "WORD ROUND" with the rounds that its word has had so far. */
final class FlinkTally {
    private FlinkTally() {}

    /** Takes the clients' properties file, and the record at which the job fails once. */
    public static void main(String[] args) throws Exception {
        Properties client = FlinkJobs.load(args[0]);
        StreamExecutionEnvironment env = FlinkJobs.onLoopback(new Configuration());
        FlinkJobs.words(env, client).map(new AddRound(args[1])).sinkTo(sink(client));
        env.execute("tally");
    }

    private static KafkaSink<String> sink(Properties client) {
        return KafkaSink.<String>builder()
                .setKafkaProducerConfig(client)
                .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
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
