package io.sluice.gatewaykafka.wire;

/** A range of versions, with both ends. */
public record Versions(int first, int last) {
    static final Versions ALL = new Versions(0, Integer.MAX_VALUE);
    static final Versions NONE = new Versions(Integer.MAX_VALUE, 0);

    /** @param text such as {@code 3}, {@code 3-7} or {@code 3+} */
    static Versions parse(String text) {
        String[] ends = text.split("[-+]");
        return new Versions(
                Integer.parseInt(ends[0]),
                text.endsWith("+") ? Integer.MAX_VALUE : Integer.parseInt(ends[ends.length - 1]));
    }

    public boolean has(int version) {
        return version >= first && version <= last;
    }
}
