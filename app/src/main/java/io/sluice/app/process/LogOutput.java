package io.sluice.app.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.sluice.config.SluiceConfig.LoggingSettings;
import java.util.Map;
import net.logstash.logback.encoder.LogstashEncoder;
import org.slf4j.LoggerFactory;

/**
 * Sends the log to stderr as the settings say, and quiets the libraries: stdout is for the one line that says the node
 * is ready.
 */
public final class LogOutput {
    private static final String TEXT = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} - %msg%n%rEx{12}";

    /** What is said at info by these is news to their developers only. */
    private static final Map<String, Level> LIBRARIES = Map.ofEntries(
            Map.entry("com.hazelcast", Level.WARN),
            // Says at every start that it would like flags which only make it a little faster.
            Map.entry("com.hazelcast.instance.impl.HazelcastInstanceFactory", Level.ERROR),
            // Logs a trace if a port is in use, which we log too.
            Map.entry("com.hazelcast.instance.AddressPicker", Level.OFF),
            // Tell several times a second of a node that is away; ClusterReports tells it once.
            Map.entry("com.hazelcast.internal.server.tcp", Level.ERROR),
            Map.entry("com.hazelcast.internal.cluster.impl", Level.ERROR),
            Map.entry("io.sluice.app.grid.GridJoiner", Level.ERROR),
            Map.entry("com.alipay.sofa.jraft.core.ReplicatorGroupImpl", Level.OFF),
            Map.entry("com.alipay.sofa.jraft.core.Replicator", Level.ERROR),
            Map.entry("com.alipay.sofa.jraft.rpc.impl.AbstractClientService", Level.OFF),
            Map.entry("com.alipay.sofa.jraft.util.ThreadId", Level.ERROR),
            Map.entry("io.vertx", Level.WARN),
            // Reports absent nodes, and messages for replicas that are not open yet. Their senders get an error anyway.
            Map.entry("io.vertx.core.eventbus.impl.clustered", Level.OFF),
            // Logs a trace of a failed start, which we log too.
            Map.entry("io.vertx.core.impl.VertxImpl", Level.OFF),
            Map.entry("io.netty", Level.WARN),
            // Warns on machines without a network.
            Map.entry("io.netty.util.internal.MacAddressUtil", Level.ERROR),
            Map.entry("com.alipay.sofa", Level.WARN),
            // Warns at every start without a snapshot.
            Map.entry("com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage", Level.ERROR));

    private LogOutput() {}

    public static void apply(LoggingSettings settings) {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).reset();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setName("stderr");
        appender.setTarget("System.err");
        attach(appender, settings);
    }

    /** Starts the appender, and sends the log to it as well. */
    public static void attach(OutputStreamAppender<ILoggingEvent> appender, LoggingSettings settings) {
        // Its own setting comes too late for what it logs before it reads its configuration.
        System.setProperty("hazelcast.logging.type", "slf4j");
        // Protobuf would write three lines to stderr, outside the log's format, for each of JRaft's generated classes.
        // Only JRaft can regenerate them, and they parse only what arrives at the Raft port or is stored on disk.
        System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        appender.setContext(context);
        appender.setEncoder(encoder(settings.format(), context));
        appender.addFilter(new RoutineErrors());
        appender.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        Level level = Level.toLevel(settings.level());
        root.setLevel(level);
        root.addAppender(appender);
        LIBRARIES.forEach(
                (name, floor) -> context.getLogger(name).setLevel(level.isGreaterOrEqual(floor) ? level : floor));
    }

    private static Encoder<ILoggingEvent> encoder(String format, LoggerContext context) {
        if (format.equals("json")) {
            LogstashEncoder json = new LogstashEncoder();
            json.setContext(context);
            json.start();
            return json;
        }
        PatternLayoutEncoder text = new PatternLayoutEncoder();
        text.setContext(context);
        text.setPattern(TEXT);
        text.start();
        return text;
    }
}
