package io.sluice.engines.flink;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Properties;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** A job that appends its word's count to each record, exactly once. Each way to name transactions has a sink. */
final class FlinkCount {
    private FlinkCount() {}

    /** Takes the properties files of the source, of the sinks, and of Flink. */
    public static void main(String[] args) throws Exception {
        Configuration settings = new Configuration();
        FlinkJobs.load(args[2]).forEach((name, value) -> settings.setString((String) name, (String) value));
        StreamExecutionEnvironment env = FlinkJobs.onLoopback(settings);
        var counted = FlinkJobs.words(env, FlinkJobs.load(args[0])).map(new AddCount());
        for (TransactionNamingStrategy naming : TransactionNamingStrategy.values()) {
            counted.filter(line -> namingOf(line) == naming).sinkTo(sink(FlinkJobs.load(args[1]), naming));
        }
        env.execute("count");
    }

    private static TransactionNamingStrategy namingOf(String line) {
        TransactionNamingStrategy[] all = TransactionNamingStrategy.values();
        return all[Math.floorMod(FlinkJobs.word(line).hashCode(), all.length)];
    }

    private static KafkaSink<String> sink(Properties producer, TransactionNamingStrategy naming) {
        return KafkaSink.<String>builder()
                .setKafkaProducerConfig(producer)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("count-" + naming)
                .setTransactionNamingStrategy(naming)
                .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
                        .setTopic("counts")
                        .setKeySerializationSchema(
                                (String line) -> FlinkJobs.word(line).getBytes(StandardCharsets.UTF_8))
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();
    }

    private static final class AddCount extends RichMapFunction<String, String> {
        private static final long serialVersionUID = 1;

        private transient ValueState<Long> count;

        @Override
        public void open(OpenContext context) {
            count = getRuntimeContext().getState(new ValueStateDescriptor<>("count", Long.class));
        }

        @Override
        public String map(String line) throws IOException {
            count.update(Objects.requireNonNullElse(count.value(), 0L) + 1);
            return line + " " + count.value();
        }
    }
}
