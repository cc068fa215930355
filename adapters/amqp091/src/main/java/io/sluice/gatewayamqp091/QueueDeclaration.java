package io.sluice.gatewayamqp091;

import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A queue as a client wants it.
 *
 * @param spec its note has the flags and arguments that a later declaration must repeat, one on each line
 */
record QueueDeclaration(String name, boolean serverNamed, LocalQueueSpec spec) {
    /** Holds the note of a defined queue. */
    static final String LABEL = RabbitArguments.LABEL;

    /** @param flags of {@code queue.declare} */
    static QueueDeclaration of(
            String name, boolean serverNamed, FieldReader.Bits flags, Map<String, @Nullable Object> table) {
        boolean exclusive = flags.at(2);
        boolean durable = flags.at(1) && !exclusive;
        boolean autoDelete = flags.at(3);
        RabbitArguments arguments;
        try {
            arguments = RabbitArguments.of(table);
        } catch (IllegalArgumentException e) {
            throw ReplyCode.PRECONDITION_FAILED.because(e.getMessage() + " (queue '" + name + "')");
        }
        String type = arguments.known().get(RabbitArguments.QUEUE_TYPE);
        if (type != null && (!durable || autoDelete || serverNamed)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "a queue of type " + type + " must be named and durable, and neither exclusive nor auto-delete");
        }

        QueueOptions options = arguments.options().with(QueueOption.ALIAS, MappedNames.alias(name));
        return new QueueDeclaration(
                name,
                serverNamed,
                new LocalQueueSpec(
                        exclusive, autoDelete, arguments.expiresMs(), options, arguments.note(durable, autoDelete)));
    }

    /** The same for a cluster at that format version. */
    QueueDeclaration inVersion(int version) {
        QueueOptions options = RabbitArguments.inVersion(spec.options(), version);
        if (options.since() > version) {
            throw ReplyCode.PRECONDITION_FAILED.because("a length of 0 and reject-publish-dlx need format version "
                    + options.since() + ": " + FormatVersion.REMEDY + " (queue '" + name + "')");
        }
        QueueDeclaration known = with(options, spec.note());
        return FormatFeature.TIMED_PULLS.isIn(version) ? known : known.withoutTimeout();
    }

    boolean hasTimeout() {
        return spec.options().get(QueueOption.ACK_TIMEOUT_MS) > 0;
    }

    /** Returns the declaration as earlier releases read it, which ignored {@code x-consumer-timeout}. */
    QueueDeclaration withoutTimeout() {
        return with(
                spec.options().with(QueueOption.ACK_TIMEOUT_MS, 0L),
                RabbitArguments.noteInVersion(spec.note(), FormatFeature.TIMED_PULLS.since() - 1));
    }

    private QueueDeclaration with(QueueOptions options, String note) {
        return new QueueDeclaration(
                name,
                serverNamed,
                new LocalQueueSpec(spec.exclusive(), spec.autoDelete(), spec.idleMs(), options, note));
    }

    boolean isLocal() {
        return serverNamed || spec.exclusive() || spec.autoDelete() || spec.idleMs() > 0;
    }

    QueueAdmin.Settings settings() {
        Map<String, Object> options = new LinkedHashMap<>(spec.options().toMap());
        options.putIfAbsent(QueueOption.FORM.label(), GroupForm.WORK.label());
        Map<String, @Nullable String> labels = new HashMap<>();
        labels.put(LABEL, spec.note());
        return new QueueAdmin.Settings(options, labels);
    }

    /** Refuses a declaration that differs from the first. A queue without such a note matches any. */
    void compare(String currentNote, String queue) {
        Map<String, String> wanted = entries(spec.note());
        Map<String, String> current = entries(currentNote);
        if (!current.containsKey("durable")) {
            return;
        }
        Set<String> names = new LinkedHashSet<>(wanted.keySet());
        names.addAll(current.keySet());
        // Earlier releases neither recorded nor compared this argument.
        names.remove(RabbitArguments.CONSUMER_TIMEOUT);
        if (!wanted.containsKey(RabbitArguments.QUEUE_TYPE)) {
            names.remove(RabbitArguments.QUEUE_TYPE);
        }
        for (String each : names) {
            if (!Objects.equals(wanted.get(each), current.get(each))) {
                throw ReplyCode.PRECONDITION_FAILED.because("inequivalent arg '" + each + "' for " + queue
                        + ": received " + wanted.getOrDefault(each, "none") + " but current is "
                        + current.getOrDefault(each, "none"));
            }
        }
    }

    /** Returns the flags and arguments of a note, with their values in quotes. */
    static Map<String, String> entries(String note) {
        Map<String, String> entries = new TreeMap<>();
        note.lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> entries.put(pair[0], "'" + pair[pair.length - 1] + "'"));
        return entries;
    }
}
