<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The limits of the house rules. Form is the formatter's business, not this file's. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileLength">
    <property name="max" value="500"/>
  </module>
  <module name="FileTabCharacter"/>
  <module name="NewlineAtEndOfFile"/>

  <!-- Tests may be long and name many things; they stay bound by file length and the bans. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[/\\]src[/\\]test[/\\]"/>
    <property name="checks" value="MethodLength|ParameterNumber|MissingJavadocType"/>
  </module>

  <module name="SuppressionSingleFilter">
    <property name="files" value="[/\\]src[/\\]test[/\\]"/>
    <property name="id" value="NestingDepth"/>
  </module>

  <!-- A delivery is encoded from eight arguments: an object to hold them would be garbage on the hottest path. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[/\\]PacketEncoder\.java$"/>
    <property name="checks" value="ParameterNumber"/>
  </module>

  <!-- A definition has more components than the limit, and most are made without a gate and slots. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[/\\]StreamDefinition\.java$"/>
    <property name="checks" value="ParameterNumber"/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="7"/>
    </module>
    <!-- At most three control structures inside one another; an else-if is on the level of its if. -->
    <module name="MatchXpath">
      <property name="id" value="NestingDepth"/>
      <property name="query" value="//*[(self::LITERAL_IF[not(parent::LITERAL_ELSE)] or self::LITERAL_FOR or self::LITERAL_WHILE or self::LITERAL_DO or self::LITERAL_TRY or self::LITERAL_SWITCH) and count(ancestor::*[self::LITERAL_IF[not(parent::LITERAL_ELSE)] or self::LITERAL_FOR or self::LITERAL_WHILE or self::LITERAL_DO or self::LITERAL_TRY or self::LITERAL_SWITCH]) &gt; 2]"/>
      <message key="matchxpath.match" value="Nested more than 3 deep: give the inner part a name of its own."/>
    </module>

    <module name="AvoidStarImport"/>
    <module name="RedundantImport"/>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="MissingJavadocType">
      <property name="scope" value="package"/>
    </module>
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="MissingJavadocType"/>
      <property name="query" value="//OBJBLOCK//*"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="NoSleep"/>
      <property name="format" value="Thread\.sleep\("/>
      <property name="message" value="Await a condition instead of sleeping."/>
      <property name="ignoreComments" value="true"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="NoTodo"/>
      <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
      <property name="message" value="Finish it, or file an issue."/>
    </module>
  </module>
</module>
