package io.sluice.engines.flink;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.datastream.KeyedStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;

/** The local cluster and the source that the jobs have in common. */
final class FlinkJobs {
    private FlinkJobs() {}

    static Properties load(String file) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(Path.of(file))));
        return settings;
    }

    static StreamExecutionEnvironment onLoopback(Configuration settings) {
        for (String name : List.of(
                "rest.address",
                "rest.bind-address",
                "jobmanager.bind-host",
                "taskmanager.host",
                "taskmanager.bind-host")) {
            settings.setString(name, "127.0.0.1");
        }
        StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
        env.enableCheckpointing(1000);
        return env;
    }

    /** Returns the records "WORD ROUND", keyed by word. */
    static KeyedStream<String, String> words(StreamExecutionEnvironment env, Properties client) {
        return env.fromSource(source(client), WatermarkStrategy.noWatermarks(), "words")
                .keyBy(FlinkJobs::word);
    }

    static String word(String line) {
        return line.split(" ")[0];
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
}
