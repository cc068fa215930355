package io.sluice.protocol;

import io.sluice.protocol.XpathTerm.Op;
import java.util.ArrayList;
import java.util.List;

/** Parses the part of XPath 1.0 that selectors have: downward paths, predicates, and comparisons with literals. */
final class XpathParser {
    private static final int MAX_CHARS = 256;
    private static final List<String> COMPARISONS = List.of("!=", "<=", ">=", "=", "<", ">");

    private final String source;
    private int at;

    private XpathParser(String source) {
        this.source = source;
    }

    static XpathTerm parse(String source) {
        if (source.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "the selector's XPATH has " + source.length() + " characters: shorten it to " + MAX_CHARS);
        }
        XpathParser parser = new XpathParser(source);
        XpathTerm term = parser.or();
        if (parser.skipSpace() < source.length()) {
            throw parser.error("expected a comparison, \"and\", \"or\" or the end");
        }
        return term;
    }

    private XpathTerm or() {
        XpathTerm left = and();
        return acceptWord("or") ? XpathTerm.of(Op.OR, "", left, or()) : left;
    }

    private XpathTerm and() {
        XpathTerm left = condition();
        return acceptWord("and") ? XpathTerm.of(Op.AND, "", left, and()) : left;
    }

    private XpathTerm condition() {
        if (accept("(")) {
            return closed(or(), ")");
        } else if (acceptCall("not")) {
            return closed(XpathTerm.of(Op.NOT, "", or()), ")");
        } else if (acceptCall("contains")) {
            return search(Op.CONTAINS);
        } else if (acceptCall("starts-with")) {
            return search(Op.STARTS_WITH);
        }
        XpathTerm left = acceptCall("count") ? closed(XpathTerm.of(Op.COUNT, "", path()), ")") : path();
        for (String comparison : COMPARISONS) {
            if (accept(comparison)) {
                return XpathTerm.of(Op.COMPARE, comparison, left, isAtNumber() ? number() : string());
            }
        }
        if (left.op() == Op.COUNT) {
            throw error("compare the count with a number");
        }
        return left;
    }

    private XpathTerm search(Op op) {
        XpathTerm path = closed(path(), ",");
        return closed(XpathTerm.of(op, string().text(), path), ")");
    }

    private XpathTerm path() {
        List<XpathTerm> steps = new ArrayList<>();
        steps.add(source.startsWith("/", skipSpace()) ? XpathTerm.of(Op.ROOT, "") : step());
        while (accept("/")) {
            if (source.startsWith("/", at)) {
                at++;
                steps.add(XpathTerm.of(Op.DESCENDANTS, ""));
            }
            steps.add(step());
        }
        return new XpathTerm(Op.PATH, "", List.copyOf(steps));
    }

    private XpathTerm step() {
        if (source.startsWith("..", skipSpace())) {
            throw error("paths only go down; use a predicate, as in a[b]");
        }
        if (accept(".")) {
            return XpathTerm.of(Op.SELF, "");
        }
        Op op = acceptCall("text") ? Op.TEXT : accept("@") ? Op.ATTRIBUTE : Op.ELEMENT;
        String name = op == Op.TEXT ? closed("*", ")") : accept("*") ? "*" : name();
        List<XpathTerm> predicates = new ArrayList<>();
        while (accept("[")) {
            predicates.add(closed(isAtNumber() ? number() : or(), "]"));
        }
        return new XpathTerm(op, name, List.copyOf(predicates));
    }

    private String name() {
        int end = nameEnd();
        if (end == at || isAtNumber() || source.startsWith("-", at)) {
            throw error("expected a name, *, @name or text()");
        } else if (source.startsWith("(", end)) {
            throw error("unknown function; use not, contains, starts-with, count or text");
        } else if (source.startsWith(":", end)) {
            throw error("leave out axes and prefixes: a name matches in every namespace");
        }
        return takeTo(end);
    }

    private int nameEnd() {
        int end = skipSpace();
        while (end < source.length()
                && (SelectorTokens.isLetterOrDigit(source.charAt(end)) || "-.".indexOf(source.charAt(end)) >= 0)) {
            end++;
        }
        return end;
    }

    private int numberEnd() {
        int start = source.startsWith("-", skipSpace()) ? at + 1 : at;
        int end = SelectorNumbers.end(source, start);
        return end == start ? at : end;
    }

    private boolean isAtNumber() {
        return numberEnd() > at;
    }

    private XpathTerm number() {
        return XpathTerm.of(Op.NUMBER, takeTo(numberEnd()));
    }

    private XpathTerm string() {
        int end = accept("\"") || accept("'") ? source.indexOf(source.charAt(at - 1), at) : -1;
        if (end < 0) {
            throw error("expected a literal, such as \"eu\"");
        }
        String text = takeTo(end);
        at++;
        return XpathTerm.of(Op.STRING, text);
    }

    private String takeTo(int end) {
        String taken = source.substring(at, end);
        at = end;
        return taken;
    }

    private <T> T closed(T inner, String symbol) {
        if (!accept(symbol)) {
            throw error("expected " + symbol);
        }
        return inner;
    }

    private boolean acceptCall(String function) {
        int before = at;
        boolean found = acceptWord(function) && accept("(");
        at = found ? at : before;
        return found;
    }

    private boolean acceptWord(String word) {
        return nameEnd() == at + word.length() && accept(word);
    }

    private boolean accept(String symbol) {
        boolean found = source.startsWith(symbol, skipSpace());
        at += found ? symbol.length() : 0;
        return found;
    }

    private int skipSpace() {
        while (at < source.length() && source.charAt(at) <= ' ') {
            at++;
        }
        return at;
    }

    private IllegalArgumentException error(String problem) {
        return new IllegalArgumentException(
                "the selector's XPATH, " + SelectorTokens.place(source, at) + ": " + problem);
    }
}
