package io.sluice.archive;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The id of a backup is its time. A restored cluster appends its <em>branch</em>: {@code _r} and the time of the
 * restore. That tells the backups of a copy from those of its original. Ids and branches sort by time.
 */
public final class BackupIds {
    private static final String RESTORED = "_r";
    private static final String INHERITED = "+";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    private BackupIds() {}

    public static String of(Instant taken, String branch) {
        return TIME.format(taken) + branch;
    }

    public static String newBranch(Instant restored) {
        return RESTORED + TIME.format(restored);
    }

    /** How a restored cluster records a backup from before: its id, and then the branch of the later ones. */
    public static String inherited(String recorded, String branch) {
        return inFolder(recorded) + INHERITED + branch;
    }

    /** The id of the backup that a cluster's record stands for. */
    public static String inFolder(String recorded) {
        int endChars = recorded.indexOf(INHERITED + RESTORED);
        return endChars < 0 ? recorded : recorded.substring(0, endChars);
    }

    /** Empty for a cluster that was never restored. */
    public static String branch(String id) {
        return id.matches(".*" + RESTORED + "[0-9-]{19}") ? id.substring(id.lastIndexOf(RESTORED)) : "";
    }

    /** The last of these ids in each branch, the oldest branch first. */
    public static List<String> newestOfEach(List<String> ids) {
        Map<String, String> newest = new TreeMap<>();
        ids.forEach(id -> newest.put(branch(id), id));
        return List.copyOf(newest.values());
    }

    /** The newest backup of the cluster in service. A restored one succeeds another that has taken no backup since. */
    static String newestInService(List<String> ids) {
        return newestOfEach(ids).stream()
                .reduce((former, later) -> (RESTORED + former).compareTo(branch(later)) < 0 ? later : former)
                .orElseThrow();
    }
}
