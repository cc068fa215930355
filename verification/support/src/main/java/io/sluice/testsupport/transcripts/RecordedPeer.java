package io.sluice.testsupport.transcripts;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Supplies the transcripts of another broker: from files where those are current, and otherwise from the broker.
 *
 * <p><i>Invariants:</i> A file is used only if its header has the present versions of the broker and the client, and
 * the present fingerprint of each source. A run in which a script has failed is never recorded.
 *
 * <p><i>Confined to:</i> the test's thread.
 */
public final class RecordedPeer {
    private static final System.Logger LOG = System.getLogger(RecordedPeer.class.getName());
    private static final String MODE = "sluice.test.peers";
    private static final String COMMENT = "# ";

    private final Path module;
    private final PeerBroker broker;
    private final List<String> header;
    private final boolean alwaysLive;

    private RecordedPeer(Path module, PeerBroker broker, List<String> header, boolean alwaysLive) {
        this.module = module;
        this.broker = broker;
        this.header = header;
        this.alwaysLive = alwaysLive;
    }

    /**
     * For a test that runs in the directory of a module below {@code verification}.
     *
     * @param broker its name for {@code build/tools.sh}
     * @param client any class of the client library
     * @param scripts the class that drives the broker; the classes that it uses in its package count too
     * @param helpers classes of other packages that decide what the broker is sent
     */
    public static RecordedPeer of(String broker, Class<?> client, Class<?> scripts, Class<?>... helpers)
            throws IOException {
        String mode = System.getProperty(MODE, "recorded");
        if (!List.of("recorded", "live").contains(mode)) {
            throw new IllegalArgumentException(MODE + " is " + mode + ", but must be recorded or live");
        }
        String jar = client.getProtectionDomain().getCodeSource().getLocation().getPath();
        List<Path> sources = Stream.concat(Stream.of(scripts), Stream.of(helpers))
                .map(each -> Path.of("src/test/java", each.getName().replace('.', '/') + ".java"))
                .toList();
        return of(Path.of(""), broker, jar.substring(jar.lastIndexOf('/') + 1), sources, mode.equals("live"));
    }

    static RecordedPeer of(Path module, String name, String client, List<Path> sources, boolean alwaysLive)
            throws IOException {
        PeerBroker broker = PeerBroker.of(module.resolve("../.."), name);
        List<String> header = new ArrayList<>(List.of(
                COMMENT + "A test has recorded this from the real broker. See docs/internals/outside-suites.md.",
                COMMENT + "broker: " + broker.version(),
                COMMENT + "client: " + client));
        SourceFingerprints.of(module, sources).forEach((file, hash) -> header.add(COMMENT + file + ": " + hash));
        return new RecordedPeer(module, broker, header, alwaysLive);
    }

    /** The same peer, for a script that also depends on a text outside its sources. */
    public RecordedPeer dependingOn(String what, String text) {
        String line = COMMENT + what + ": " + SourceFingerprints.hash(text);
        return new RecordedPeer(
                module, broker, Stream.concat(header.stream(), Stream.of(line)).toList(), alwaysLive);
    }

    /** The seeds that the system properties ask for. */
    public static List<Long> seeds(int usualCount) {
        long first = Long.getLong("sluice.test.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("sluice.test.seeds", usualCount))
                .boxed()
                .toList();
    }

    /** The same as {@link #recording(String, Callable)}, for scripts with consecutive seeds. */
    public Recording recording(String name, List<Long> seeds, Callable<Transcript> live) throws Exception {
        String range = seeds.size() == 1 ? "-seed-" : "-seeds-" + seeds.get(0) + "-to-";
        return recording(name + range + seeds.get(seeds.size() - 1), live);
    }

    /**
     * Returns the broker's transcript. It skips the test if it needs the broker, and that is not installed.
     *
     * @param name of the file, without its suffix
     * @param live starts the broker, and plays the scripts on it
     */
    public Recording recording(String name, Callable<Transcript> live) throws Exception {
        Path file = module.resolve("src/test/resources/transcripts/" + name + ".txt");
        List<String> recorded = Files.exists(file) ? Files.readAllLines(file) : List.of();
        List<String> recordedHeader =
                recorded.stream().takeWhile(line -> line.startsWith(COMMENT)).toList();
        Transcript transcript;
        if (recordedHeader.equals(header) && !alwaysLive) {
            transcript = Transcript.decode(recorded.subList(header.size(), recorded.size()));
        } else {
            transcript = play(name, file + whyLive(recordedHeader), live);
            write(file, transcript);
            if (Files.readAllLines(file).equals(recorded)) {
                LOG.log(INFO, "The real broker has confirmed the transcript " + file + ".");
            } else {
                LOG.log(WARNING, "Recorded " + file.toAbsolutePath() + ". Commit it, unless its seeds are a trial.");
            }
        }
        return new Recording(this, file, output(name + ".sluice"), transcript);
    }

    private String whyLive(List<String> recordedHeader) {
        if (recordedHeader.isEmpty()) {
            return " is missing";
        }
        List<String> changed = Stream.concat(header.stream(), recordedHeader.stream())
                .filter(line -> !header.contains(line) || !recordedHeader.contains(line))
                .map(line -> line.substring(COMMENT.length()).replaceFirst(":.*", ""))
                .distinct()
                .toList();
        return changed.isEmpty() ? " is to be recorded again" : " is outdated by changes of " + changed;
    }

    private Transcript play(String name, String reason, Callable<Transcript> live) throws Exception {
        assumeTrue(
                broker.installed(),
                "not tested: %s. Run \"build/tools.sh %s\", repeat this test, and commit the transcript."
                        .formatted(reason, broker.name()));
        LOG.log(WARNING, "Starting " + broker.name() + ", since " + reason + ".");
        Transcript transcript = live.call();
        if (!transcript.failures().isEmpty()) {
            Path partial = output(name + ".failed");
            write(partial, transcript);
            AssertionError error = new AssertionError(
                    "scripts fail on %s: %s; see %s".formatted(broker.name(), transcript.failures(), partial));
            transcript.failures().values().forEach(error::addSuppressed);
            throw error;
        }
        return transcript;
    }

    private Path output(String name) {
        return module.resolve("target/transcripts/" + name + ".txt");
    }

    void write(Path file, Transcript transcript) throws IOException {
        List<String> text = new ArrayList<>(header);
        text.addAll(transcript.encode());
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, String.join("\n", text) + "\n");
    }
}
