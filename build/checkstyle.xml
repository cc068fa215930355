<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Sizes and a few habits. Formatting is Spotless's, bugs are Error Prone's, layering is the architecture tests'. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileLength">
    <property name="max" value="600"/>
  </module>
  <module name="FileTabCharacter"/>
  <module name="JavadocPackage"/>

  <!-- Tests share the packages of what they test. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="checks" value="JavadocPackage|MissingJavadocType"/>
  </module>
  <!-- Tests pin the numbers of released formats. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="id" value="formatDigit"/>
  </module>
  <!-- Only these talk to a person on a terminal; the others log. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/](app|cli|benchmark|engines|reports)[\\/]src[\\/]"/>
    <property name="id" value="terminal"/>
  </module>

  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]main[\\/]"/>
    <property name="id" value="waiting"/>
  </module>
  <module name="RegexpMultiline">
    <property name="id" value="waiting"/>
    <property name="format" value="while \([^;{]*\) \{\s*Sleep\.[^;]*;\s*}"/>
    <property name="message" value="This loop polls: wait with Eventually."/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="50"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <!-- A record's canonical constructor has as many parameters as the record has components. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="ParameterNumber"/>
      <property name="query" value="//RECORD_DEF/OBJBLOCK/CTOR_DEF/IDENT"/>
    </module>

    <!-- A deprecated constructor has the parameters that a release gave it. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="ParameterNumber"/>
      <property name="query" value="//CTOR_DEF[MODIFIERS/ANNOTATION/IDENT[@text='Deprecated']]/IDENT"/>
    </module>

    <module name="AvoidStarImport"/>
    <module name="IllegalImport">
      <property name="illegalPkgs" value="sun, com.sun, jdk.internal, org.junit.Assert, junit.framework"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="terminal"/>
      <property name="format" value="System\.(out|err)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Log instead: only app, cli and benchmark talk to a person on a terminal."/>
    </module>

    <module name="RegexpSinglelineJava">
      <property name="id" value="waiting"/>
      <property name="format" value="\b(sleep|parkNanos)\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A test waits for a state with Eventually, and lets time pass with Sleep."/>
    </module>

    <!-- 0 stands for no version, and every node knows version 1. -->
    <module name="RegexpSinglelineJava">
      <property name="id" value="formatDigit"/>
      <property name="format" value="(?x) ([vV]ersion|[fF]ormat|layout)(\(\))? \s ([&lt;&gt;]=?|[=!]=) \s [2-9]\b
        | \b[2-9] \s ([&lt;&gt;]=?|[=!]=) \s [\w.()]*([vV]ersion|[fF]ormat|layout)\b
        | SINCE\w* \s = \s [2-9];"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Name the feature in FormatFeature instead of comparing with a digit."/>
    </module>

    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <!-- What stands inside a documented type may speak for itself. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="MissingJavadocType"/>
      <property name="query" value="//OBJBLOCK/*"/>
    </module>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="EmptyStatement"/>
    <module name="UpperEll"/>
    <module name="ArrayTypeStyle"/>
    <module name="NoFinalizer"/>
    <module name="CovariantEquals"/>
    <module name="DefaultComesLast"/>
  </module>
</module>
