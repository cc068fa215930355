package io.sluice.protocol;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed JMS message selector. Two are equal if their trees are, whatever their spacing.
 *
 * <p><em>Invariants:</em> logs hold the text. So the grammar, its meaning and the steps of an evaluation change only
 * with a format version, and depend on no locale, library or Unicode table. Immutable.
 */
public final class Selector {
    /** Before {@link FormatFeature#LARGE_SELECTORS}, as is {@link #MAX_TOKENS}. */
    public static final int MAX_CHARS = 4_096;

    public static final int MAX_TOKENS = 200;
    /** With the other options of a subscription, a selector must fit into a string of a frame. */
    static final int MAX_LARGE_BYTES = 64_000;

    static final int MAX_LARGE_TOKENS = 4_096;

    /** Of the empty text: matches every message. */
    public static final Selector ALL = new Selector("", List.of(), List.of(), 0);

    private static final int TOKEN_HEAP_BYTES = 64;

    private final String text;
    private final List<SelectorTerm> conditions;
    private final List<XpathTerm> paths;
    private final String encoded;
    private final int tokenCount;
    private final int heapBytes;
    private final int textHeapBytes;
    private final boolean textEquality;

    /** A header or the key, read as a number or as a text. */
    public record Field(String name, boolean numeric) {}

    /** A value that a field has in each matching message, as {@link SelectorEvaluator#value} returns it. */
    public record Equality(Field field, Object value) {}

    private Selector(String text, List<SelectorTerm> conjuncts, List<XpathTerm> paths, int tokenCount) {
        this.text = text;
        this.conditions = conjuncts.stream()
                .filter(term -> term.op() != SelectorTerm.Op.XPATH)
                .toList();
        this.paths = paths;
        this.tokenCount = tokenCount;
        StringBuilder tree = new StringBuilder();
        conjuncts.forEach(term -> term.encode(tree));
        this.encoded = tree.toString();
        this.textHeapBytes = TextHeap.bytes(text);
        this.heapBytes = text.length()
                + encoded.length()
                + conditions.stream().mapToInt(SelectorTerm::heapBytes).sum()
                + pathBytes();
        this.textEquality = conditions.size() == 1 && equalities().stream().anyMatch(only -> !only.field.numeric);
    }

    /** @throws IllegalArgumentException that names the mistake, its place and the remedy */
    public static Selector parse(String text) {
        return parse(text, FormatVersion.NEWEST);
    }

    private static Selector parse(String text, int version) {
        if (text.isEmpty()) {
            return ALL;
        }
        SelectorTokens tokens = new SelectorTokens(text, FormatFeature.LARGE_SELECTORS.isIn(version));
        SelectorParser parser = new SelectorParser(tokens);
        List<SelectorTerm> conjuncts = parser.conjuncts();
        return new Selector(text, conjuncts, parser.paths(), tokens.count());
    }

    /** What is wrong with a selector, for people, or null. */
    public static @Nullable String problem(String text) {
        return problem(text, FormatVersion.NEWEST);
    }

    /** The same within the limits of that {@link FormatVersion}. */
    public static @Nullable String problem(String text, int version) {
        try {
            parse(text, version);
            return null;
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    /** As the user wrote it. */
    public String text() {
        return text;
    }

    /** The tree in prefix order. */
    public String encoded() {
        return encoded;
    }

    public boolean isAll() {
        return text.isEmpty();
    }

    /** Whether it has an XPATH, which only a shard's leader evaluates. */
    public boolean readsBody() {
        return !paths.isEmpty();
    }

    /** About what it takes in memory, at one byte a character. Replicas store it, so it is part of the format. */
    public int heapBytes() {
        return heapBytes;
    }

    /** The {@link TextHeap#bytes} of its text. */
    public int textHeapBytes() {
        return textHeapBytes;
    }

    /** Its size for the quota of subscriptions. Replicas decide by it, so the formula is part of the format. */
    public int quotaBytes() {
        return 3 * text.length() + TOKEN_HEAP_BYTES * tokenCount + pathBytes();
    }

    private int pathBytes() {
        return TOKEN_HEAP_BYTES * paths.stream().mapToInt(XpathTerm::size).sum();
    }

    int tokenCount() {
        return tokenCount;
    }

    /** Its top-level comparisons {@code field = literal}, from left to right. */
    public List<Equality> equalities() {
        List<Equality> found = new ArrayList<>();
        for (SelectorTerm term : conditions) {
            if (term.op() == SelectorTerm.Op.EQUAL) {
                addEquality(term.operand(0), term.operand(1), found);
                addEquality(term.operand(1), term.operand(0), found);
            }
        }
        return found;
    }

    /** Whether its only condition on headers is {@code field = 'text'}. */
    public boolean isTextEquality() {
        return textEquality;
    }

    private static void addEquality(SelectorTerm field, SelectorTerm literal, List<Equality> found) {
        if (field.op() == SelectorTerm.Op.FIELD && literal.op() == SelectorTerm.Op.TEXT) {
            found.add(new Equality(new Field(field.bytes(), false), literal.bytes()));
        } else if (field.op() == SelectorTerm.Op.FIELD && literal.op() == SelectorTerm.Op.NUMBER) {
            found.add(new Equality(new Field(field.bytes(), true), SelectorNumbers.indexed(literal.number())));
        }
    }

    /**
     * Returns true if this selector provably matches every message that the other one matches, unless an evaluation
     * runs out of steps. False means that no proof was found.
     */
    public boolean covers(Selector other) {
        return other.paths.containsAll(paths) && SelectorImplication.holds(other.conditions, conditions);
    }

    List<SelectorTerm> conditions() {
        return conditions;
    }

    /** Its XPATH conditions, which must all hold. */
    public List<XpathTerm> paths() {
        return paths;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Selector selector && encoded.equals(selector.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
