package io.sluice.engines;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** A Streams application that repartitions records, and appends their word's count from RocksDB to each. */
final class StreamsCount {
    private static final String STORE = "counts";

    private StreamsCount() {}

    /** Takes a properties file. */
    public static void main(String[] args) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(Path.of(args[0]))));
        StreamsBuilder builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), Serdes.String(), Serdes.Long()));
        builder.stream(WordRounds.INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .repartition(Repartitioned.with(Serdes.String(), Serdes.String())
                        .withName("words")
                        .withNumberOfPartitions(4))
                .processValues(AppendCount::new, STORE)
                .to(OnceEngine.OUTPUT, Produced.with(Serdes.String(), Serdes.String()));
        new KafkaStreams(builder.build(), settings).start();
    }

    private static final class AppendCount extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> line) {
            KeyValueStore<String, Long> counts = context().getStateStore(STORE);
            long count = Objects.requireNonNullElse(counts.get(line.key()), 0L) + 1;
            counts.put(line.key(), count);
            context().forward(line.withValue(line.value() + " " + count));
        }
    }
}
