package io.sluice.connect.mirror;

import io.sluice.client.SluiceUrl;
import io.sluice.connect.settings.ClusterAddress;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.Names;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a mirror.
 *
 * @param streams names or patterns of streams in {@code group} at the source
 * @param accepted the tokens by which a person lets a stopped stream continue
 */
record MirrorSettings(
        ClusterAddress source,
        String group,
        String targetGroup,
        List<String> streams,
        List<String> excluded,
        String positions,
        List<String> accepted,
        int pollMs) {
    private static final int MAX_POLL_MS = 60_000;

    static MirrorSettings of(YamlSection settings, ClusterAddress target) {
        settings.allow(List.of(
                "type", "source", "group", "targetGroup", "streams", "exclude", "positions", "accept", "pollMs"));
        YamlSection source = settings.section("source");
        source.allow(List.of("url", "tlsTrust"));
        String group = group(settings, "group", settings.text("group"));
        String targetGroup = group(settings, "targetGroup", settings.text("targetGroup", group));
        String positions =
                settings.text("positions", "positions").replaceFirst("^" + Pattern.quote(targetGroup + "/"), "");
        if (!Names.isValidQueue(positions)) {
            throw settings.wrong("positions", "'" + positions + "' must name a queue of group " + targetGroup);
        }
        if (settings.texts("streams").isEmpty()) {
            throw settings.wrong("streams", "name streams or patterns, as in [orders, \"audit-*\"]");
        }
        if (!settings.texts("accept").stream().allMatch(entry -> entry.contains("@"))) {
            throw settings.wrong(
                    "accept", "copy the whole entry that the stopped stream prints, as in [orders@04197404]");
        }
        ClusterAddress from = ClusterAddress.of(source, source.text("url"));
        if (group.equals(targetGroup) && isSameTenant(SluiceUrl.parse(from.url()), SluiceUrl.parse(target.url()))) {
            throw source.wrong(
                    "url",
                    "the mirror would copy streams onto themselves: name another cluster or tenant,"
                            + " or set targetGroup");
        }
        return new MirrorSettings(
                from,
                group,
                targetGroup,
                patterns(settings, "streams"),
                patterns(settings, "exclude"),
                targetGroup + "/" + positions,
                settings.texts("accept"),
                settings.number("pollMs", 5_000, MAX_POLL_MS));
    }

    private static boolean isSameTenant(SluiceUrl one, SluiceUrl other) {
        return one.tenant().equals(other.tenant()) && !Collections.disjoint(one.seeds(), other.seeds());
    }

    private static String group(YamlSection settings, String setting, String value) {
        String problem = Names.problem("group name", value);
        if (problem != null) {
            throw settings.wrong(setting, problem);
        }
        return value;
    }

    private static List<String> patterns(YamlSection settings, String setting) {
        for (String entry : settings.texts(setting)) {
            if (!Names.isValidQueue(entry.replace('*', 'x'))) {
                throw settings.wrong(
                        setting, "'" + entry + "' is not a name or pattern of a queue: write it without its group");
            }
        }
        return settings.texts(setting);
    }

    /** The streams that must exist, since no pattern but their name selects them. */
    List<String> named() {
        return streams.stream()
                .filter(entry -> !entry.contains("*") && matches(entry))
                .toList();
    }

    boolean matches(String queue) {
        return streams.stream().anyMatch(entry -> matches(entry, queue))
                && excluded.stream().noneMatch(entry -> matches(entry, queue));
    }

    private static boolean matches(String entry, String queue) {
        return queue.matches(
                Stream.of(entry.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
    }
}
