package io.sluice.log.segment;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats and parses the file name of an <em>installed</em> segment, which is a segment that came with a snapshot:
 * {@code <first>-<last>-<generation>.inst}. The generation is the random number that identifies the segment.
 *
 * <p>The file is unchanged from the replica that wrote it, and may contain more entries than are valid. The name
 * contains the first and last valid index, so that creating the file's hard link also records that range, atomically.
 */
final class InstalledName {
    static final String SUFFIX = ".inst";
    private static final Pattern FORM = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{16})\\" + SUFFIX);

    private InstalledName() {}

    static String of(LinkedSegment segment) {
        return String.format(
                "%016x-%016x-%016x%s", segment.firstIndex(), segment.lastIndex(), segment.generation(), SUFFIX);
    }

    static @Nullable LinkedSegment parse(String name) {
        Matcher matcher = FORM.matcher(name);
        return matcher.matches() ? new LinkedSegment(number(matcher, 3), number(matcher, 1), number(matcher, 2)) : null;
    }

    private static long number(Matcher matcher, int group) {
        return Long.parseUnsignedLong(matcher.group(group), 16);
    }
}
