package io.sluice.protocols.routing;

import com.rabbitmq.client.Connection;
import io.sluice.protocols.Account;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Restart;
import io.sluice.testsupport.transcripts.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Plays the scripts on a broker, and supplies the transcripts of RabbitMQ, which starts at most once. */
final class RabbitTranscripts implements AutoCloseable {
    private static final int ROUTING_STEPS = 400;
    private static final int BAD_DAY_STEPS = 30;

    private final RecordedPeer peer;
    private final Path directory;

    /** Null until a transcript needs it. */
    private HomeRabbit rabbit;

    /** Creates an empty vhost for a seed. */
    interface Vhosts {
        Vhost create(long seed) throws Exception;
    }

    RabbitTranscripts(Path directory) throws IOException {
        this.peer = RecordedPeer.of("rabbitmq", Connection.class, RabbitTranscripts.class);
        this.directory = directory;
    }

    private HomeRabbit rabbit() throws IOException {
        if (rabbit == null) {
            rabbit = new HomeRabbit(directory);
        }
        return rabbit;
    }

    Recording ofRouting(List<Long> seeds) throws Exception {
        return peer.recording("rabbitmq-routing", seeds, () -> playRouting(seed -> rabbit().newVhost(), seeds));
    }

    Recording ofBadDays(List<Long> seeds) throws Exception {
        return peer.recording(
                "rabbitmq-bad-days", seeds, () -> playBadDays(rabbit().newVhost(), seeds, rabbit()::restart));
    }

    /** The script has its own assertions, so the transcript only says that RabbitMQ has passed them. */
    Recording ofManagement() throws Exception {
        return peer.recording("rabbitmq-management", () -> {
            new ManagementScript(rabbit().newVhost()).run();
            return transcript("management", List.of("passed"));
        });
    }

    /** @param target the tenant into which the real shovel moves its backlog, if that has to run */
    Recording ofShovel(Account target) throws Exception {
        return peer.dependingOn("the commands of the page", ShovelPage.commands())
                .recording("rabbitmq-shovel", () -> playShovel(target, page -> new RealShovel(rabbit(), page)));
    }

    static Transcript playRouting(Vhosts vhosts, List<Long> seeds) throws Exception {
        Transcript transcript = new Transcript();
        for (long seed : seeds) {
            List<String> notes = transcript.add("routing-" + seed, new ArrayList<>());
            try (Connection connection = vhosts.create(seed).connect()) {
                SeededScript script = new SeededScript(connection, seed);
                transcript.play("routing-" + seed, () -> {
                    while (notes.size() < ROUTING_STEPS) {
                        notes.add(script.next().toString());
                    }
                });
            }
        }
        return transcript;
    }

    static Transcript playBadDays(Vhost vhost, List<Long> seeds, Restart restart) throws Exception {
        Transcript transcript = new Transcript();
        Map<String, BadDay> days = new LinkedHashMap<>();
        for (long seed : seeds) {
            for (BadDayScript.Kind kind : BadDayScript.Kind.values()) {
                String name = kind + "-" + seed;
                days.put(
                        name, new BadDay(new BadDayScript(vhost, kind, seed), transcript.add(name, new ArrayList<>())));
            }
        }
        try {
            days.forEach((name, day) -> transcript.play(name, () -> day.notes.add(day.script.declare())));
            transcript.playSideBySide(days, day -> day.stepsAndThen(day.script::beforeRestart));
            restart.run();
            days.forEach((name, day) -> transcript.play(name, () -> day.notes.add(day.script.afterRestart())));
            transcript.playSideBySide(days, day -> day.stepsAndThen(day.script::finish));
        } finally {
            days.values().forEach(day -> day.script.close());
        }
        return transcript;
    }

    private record BadDay(BadDayScript script, List<String> notes) {
        void stepsAndThen(Callable<String> last) throws Exception {
            for (int i = 0; i < BAD_DAY_STEPS; i++) {
                notes.add(script.next());
            }
            notes.add(last.call());
        }
    }

    static Transcript playShovel(Account target, ShovelPage.ShovelFactory shovels) throws Exception {
        return transcript("shovel", new ShovelPage(target).follow(shovels));
    }

    private static Transcript transcript(String script, List<String> lines) {
        Transcript transcript = new Transcript();
        transcript.add(script, lines);
        return transcript;
    }

    @Override
    public void close() throws IOException {
        if (rabbit != null) {
            rabbit.close();
        }
    }
}
