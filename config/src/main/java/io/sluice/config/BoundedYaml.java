package io.sluice.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses YAML within limits, so that no file takes long or fills the heap. An alias counts as all that it stands for.
 *
 * <p><em>Confined to:</em> one thread.
 */
public final class BoundedYaml implements Parser {
    public static final int MOST_LEVELS = 32;

    private static final int MOST_SETTINGS_VALUES = 100_000;
    private static final int MOST_ANCHORS = 100_000;
    private static final int MOST_EXPANDED_MB = 64;
    private static final int LONGEST_TOKEN_MB = 1;
    private static final int BUFFER_CHARS = 32_768;

    private final LoadSettings settings = LoadSettings.builder()
            .setCodePointLimit(Integer.MAX_VALUE)
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setBufferSize(BUFFER_CHARS)
            .build();
    private final Parser parser;
    private final int mostValues;
    private final Deque<Extent> open = new ArrayDeque<>();
    private final Map<Anchor, Extent> anchors = new HashMap<>();
    private long valueCount;
    private long charCount;
    private int line = 1;

    /** Read since the last event or line break. */
    private int pendingChars;

    /** The text is beyond a limit. The message continues a sentence about the file, and quotes nothing of it. */
    public static final class BeyondLimit extends YamlEngineException {
        private static final long serialVersionUID = 1L;
        private final int line;

        private BeyondLimit(int line, String message) {
            super(message);
            this.line = line;
        }

        public int line() {
            return line;
        }
    }

    /** The size of a value with all that it contains. */
    private static final class Extent {
        long valueCount = 1;
        long charCount;
        int levels;
    }

    /** @param mostValues names, single values, lists and mappings together */
    public BoundedYaml(String text, int mostValues) {
        this.mostValues = mostValues;
        this.parser = new ParserImpl(settings, new StreamReader(settings, new Input(text)));
    }

    /** The only document of a file of settings; empty if it has none. */
    public static Optional<Node> compose(String text) {
        BoundedYaml events = new BoundedYaml(text, MOST_SETTINGS_VALUES);
        return new Composer(events.settings, events).getSingleNode();
    }

    /** The line of the last event, from 1. */
    public int line() {
        return line;
    }

    @Override
    public boolean checkEvent(Event.ID id) {
        return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }

    @Override
    public Event next() {
        Event event = parser.next();
        pendingChars = 0;
        line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
        if (event instanceof AliasEvent alias) {
            Extent known = anchors.get(alias.getAlias());
            if (known != null) {
                require(!open.contains(known), "has a value that contains itself: check its aliases");
                addToParent(count(known));
            }
        } else if (event instanceof ScalarEvent scalar) {
            addToParent(begin(scalar.getAnchor(), scalar.getValue().length(), 0));
        } else if (event instanceof CollectionStartEvent start) {
            open.push(begin(start.getAnchor(), 0, 1));
        } else if (event instanceof CollectionEndEvent) {
            addToParent(open.pop());
        } else {
            anchors.clear();
        }
        return event;
    }

    private Extent begin(Optional<Anchor> anchor, int chars, int levels) {
        Extent extent = new Extent();
        extent.charCount = chars;
        extent.levels = levels;
        anchor.ifPresent(name -> anchors.put(name, extent));
        require(anchors.size() <= MOST_ANCHORS, "has more than " + MOST_ANCHORS + " anchors in a document: split it");
        return count(extent);
    }

    private Extent count(Extent extent) {
        valueCount += extent.valueCount;
        charCount += extent.charCount;
        if (valueCount > mostValues) {
            throw new BeyondLimit(line, "has more than " + mostValues + " values: check its aliases, or split it");
        }
        require(
                charCount <= MOST_EXPANDED_MB << 20,
                "expands to more than " + MOST_EXPANDED_MB + "MB of text: check its aliases");
        require(
                open.size() + extent.levels <= MOST_LEVELS,
                "is nested more than " + MOST_LEVELS + " levels deep; is this the right file?");
        return extent;
    }

    private void addToParent(Extent child) {
        Extent parent = open.peek();
        if (parent != null) {
            parent.valueCount += child.valueCount;
            parent.charCount += child.charCount;
            parent.levels = Math.max(parent.levels, child.levels + 1);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new BeyondLimit(line, otherwise);
        }
    }

    /** Bounds a token, since the library copies all of it at each read. */
    private final class Input extends StringReader {
        Input(String text) {
            super(text);
        }

        @Override
        public int read(char[] into, int offset, int length) throws IOException {
            require(
                    pendingChars <= (LONGEST_TOKEN_MB << 20) + BUFFER_CHARS,
                    "has a value or comment of more than " + LONGEST_TOKEN_MB + "MB in one line: shorten it");
            // The library needs room to complete a surrogate pair, and does not leave any itself.
            int count = super.read(into, offset, Math.min(length, BUFFER_CHARS));
            for (int i = 0; i < count; i++) {
                pendingChars = into[offset + i] == '\n' ? 0 : pendingChars + 1;
            }
            return count;
        }
    }
}
