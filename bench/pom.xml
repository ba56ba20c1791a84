<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rotamq</groupId>
    <artifactId>rotamq</artifactId>
    <version>2.0.0</version>
  </parent>

  <artifactId>rotamq-bench</artifactId>
  <name>RotaMQ bench</name>
  <description>Benchmarks and fault injection; not shipped</description>

  <properties>
    <!-- JMH fills the fields in @Setup, and generates code that no one reads. -->
    <error-prone.null-options>
      -Xep:NullAway:ERROR
      -XepOpt:NullAway:AnnotatedPackages=io.rotamq
      -XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup
      -XepExcludedPaths:.*/target/lint/generated-sources/.*
    </error-prone.null-options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-worker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-tools</artifactId>
    </dependency>
    <!-- The tests start nodes from the class path, and the load uses the same TLS library. -->
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-server</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- scripts/jmh runs the benchmarks with this class path. -->
            <id>classpath</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
