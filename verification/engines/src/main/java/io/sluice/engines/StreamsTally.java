package io.sluice.engines;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/** A Streams application that repartitions {@link WordRounds} by word, and aggregates them in RocksDB. */
final class StreamsTally {
    private StreamsTally() {}

    /** Takes a properties file. */
    public static void main(String[] args) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(Path.of(args[0]))));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(WordRounds.INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .mapValues(line -> line.split(" "))
                .map((key, fields) -> KeyValue.pair(fields[0], 1L << Integer.parseInt(fields[1])))
                .groupByKey(Grouped.with("words", Serdes.String(), Serdes.Long()))
                .reduce((rounds, round) -> rounds | round, Materialized.as("rounds"))
                .toStream()
                .mapValues(rounds -> Long.toString(rounds))
                .to(WordRounds.OUTPUT, Produced.with(Serdes.String(), Serdes.String()));
        new KafkaStreams(builder.build(), settings).start();
    }
}
