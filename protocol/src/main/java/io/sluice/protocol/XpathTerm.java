package io.sluice.protocol;

import java.util.List;

/**
 * A node of an XPath's tree. The operands of a PATH are its steps, those of a step its predicates.
 *
 * @param text a step's name or {@code *}, a literal, or a comparison's operator
 */
public record XpathTerm(Op op, String text, List<XpathTerm> operands) {
    public enum Op {
        OR,
        AND,
        NOT,
        COMPARE,
        CONTAINS,
        STARTS_WITH,
        COUNT,
        STRING,
        NUMBER,
        PATH,
        ROOT,
        SELF,
        DESCENDANTS,
        ELEMENT,
        ATTRIBUTE,
        TEXT
    }

    static XpathTerm of(Op op, String text, XpathTerm... operands) {
        return new XpathTerm(op, text, List.of(operands));
    }

    public XpathTerm operand(int index) {
        return operands.get(index);
    }

    int size() {
        return 1 + operands.stream().mapToInt(XpathTerm::size).sum();
    }
}
