package io.sluice.app;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets threads of the message path get a core before the background work of their node (docs/adr/0066). It needs no
 * privileges, and the node's share of the machine stays the same. A new thread inherits from the one that starts it.
 */
final class ThreadPriorities {
    /** A thread that wakes up preempts one with a longer slice, from Linux 6.12 on. The default is 0.7 to 3 ms. */
    private static final long SHORT_SLICE_NS = 300_000;

    private static final int BACKGROUND_NICE = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ThreadPriorities.class);

    /** Linux keeps the first 15 characters of a thread's name. None of these starts a thread of the message path. */
    private static final List<String> BACKGROUND =
            List.of("C1 Compiler", "C2 Compiler", "Notification Th", "vert.x-acceptor", "gateway-new-cli");

    /** With a lower priority the heap could run out under load, which would stop all threads. */
    private static final String COLLECTOR = "Shenandoah GC";

    private ThreadPriorities() {}

    /** Call it when the node serves. Does nothing where the system or the JVM does not allow it. */
    static void apply() {
        if (!LinuxScheduler.isAvailable()) {
            return;
        }
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            LinuxScheduler scheduler = new LinuxScheduler();
            for (Path thread : threads) {
                apply(scheduler, thread);
            }
        } catch (IOException | IllegalCallerException | UnsupportedOperationException e) {
            LOG.info("threads keep their priorities, so tenants may wait longer on a busy machine: {}", e.toString());
        }
    }

    private static void apply(LinuxScheduler scheduler, Path thread) throws IOException {
        int id = Integer.parseInt(String.valueOf(thread.getFileName()));
        try {
            String name = Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
            if (BACKGROUND.stream().anyMatch(name::startsWith)) {
                scheduler.change(id, BACKGROUND_NICE, 0);
            } else if (!name.startsWith(COLLECTOR)) {
                scheduler.change(id, 0, SHORT_SLICE_NS);
            }
        } catch (IOException e) {
            // Else it has ended meanwhile.
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }
}
