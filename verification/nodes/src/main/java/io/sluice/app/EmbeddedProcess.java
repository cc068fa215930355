package io.sluice.app;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import io.sluice.app.process.LogOutput;
import io.sluice.app.start.Lost;
import io.sluice.app.start.StartRefused;
import io.sluice.config.LoadedConfig;
import io.sluice.nodes.MortalDisk;
import io.sluice.tenantmanager.AdminDescriptionCache;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A command of {@link Main} that runs in a thread of this JVM, and looks like a child process. It has no process id.
 *
 * <p>It is in this package to see how a node starts and ends. Safe for any thread.
 */
public final class EmbeddedProcess extends Process {
    private static final int IN_ORDER = 0;
    private static final int HALTED = 1;
    private static final int KILLED = 137;
    private static final AdminDescriptionCache DESCRIPTION = new AdminDescriptionCache();

    /** JRaft finds replicas by cluster, log and node id, in one table for the whole JVM. */
    private static final Set<String> RUNNING_IDS = ConcurrentHashMap.newKeySet();

    private final Pipe output = Pipe.open();
    private final PrintStream errors;
    private final OutputStreamAppender<ILoggingEvent> log = new OutputStreamAppender<>();
    private final CompletableFuture<Integer> ending = new CompletableFuture<>();
    private final Thread main;
    private volatile boolean dead;
    private volatile int exitCode = HALTED;
    private boolean starting = true;
    private @Nullable Node node;
    private String id = "";

    private EmbeddedProcess(List<String> arguments, Path errorFile) throws IOException {
        errors = new PrintStream(new FileOutputStream(errorFile.toFile(), true), true, StandardCharsets.UTF_8);
        main = new Thread(() -> run(arguments), "embedded-main");
        main.setDaemon(true);
    }

    /** @param errorFile gets standard error; while a node runs, also everything that this JVM logs */
    public static Process start(List<String> arguments, Path errorFile) throws IOException {
        EmbeddedProcess process = new EmbeddedProcess(arguments, errorFile);
        process.main.start();
        return process;
    }

    /** Has an effect only before this JVM first uses Netty or JRaft. */
    public static void configureLibraries() {
        Main.configureLibraries();
    }

    private void run(List<String> arguments) {
        try (errors;
                PrintStream out =
                        new PrintStream(Channels.newOutputStream(output.sink()), true, StandardCharsets.UTF_8)) {
            try {
                int code = new Main(out, errors, Map.of(), this::startNode).run(arguments);
                ignoreInterrupts();
                exitCode = node == null ? code : serve(node);
            } finally {
                detachLog();
                RUNNING_IDS.remove(id);
            }
        }
    }

    private Node startNode(LoadedConfig loaded, Lost lost) throws StartRefused {
        String wanted = loaded.config().node().id() + " of cluster "
                + loaded.config().cluster().name();
        if (!RUNNING_IDS.add(wanted)) {
            throw new StartRefused(
                    "a node " + wanted + " runs in this JVM already: end it, or give another --cluster-name");
        }
        id = wanted;
        log.setContext(rootLogger().getLoggerContext());
        log.setOutputStream(errors);
        LogOutput.attach(log, loaded.config().logging());
        MortalDisk.useInThisThread(() -> dead);
        node = Node.start(loaded, lost, new Shutdown(() -> die(HALTED)), DESCRIPTION);
        return node;
    }

    private int serve(Node started) {
        int code = ending.join();
        if (code == IN_ORDER) {
            return started.close() ? IN_ORDER : HALTED;
        }
        started.abort();
        return code;
    }

    private void die(int code) {
        detachLog();
        dead = true;
        end(code);
    }

    /** A starting node may wait for others without end. */
    private synchronized void end(int code) {
        if (ending.complete(code) && starting) {
            main.interrupt();
        }
    }

    private synchronized void ignoreInterrupts() {
        starting = false;
        Thread.interrupted();
    }

    private void detachLog() {
        rootLogger().detachAppender(log);
    }

    private static Logger rootLogger() {
        return (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    }

    @Override
    public void destroy() {
        end(IN_ORDER);
    }

    /** Returns when the node's ports and folder are free, or this thread is interrupted. */
    @Override
    public Process destroyForcibly() {
        die(KILLED);
        try {
            if (!waitFor(90, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the killed node does not end: " + List.of(main.getStackTrace()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return this;
    }

    @Override
    public int waitFor() throws InterruptedException {
        main.join();
        return exitCode;
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        unit.timedJoin(main, timeout);
        return !main.isAlive();
    }

    @Override
    public int exitValue() {
        if (main.isAlive()) {
            throw new IllegalThreadStateException("the command has not ended");
        }
        return exitCode;
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(output.source());
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }
}
