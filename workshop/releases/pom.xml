<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>releases</artifactId>
  <description>Tests that open the data folders of earlier releases</description>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>host</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The libraries for compiling and running earlier releases, in the versions of release 0.1. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>class-path</id><phase>none</phase></execution>
          <execution>
            <id>libraries</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/libraries</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.17</version></artifactItem>
                <artifactItem><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></artifactItem>
                <artifactItem><groupId>io.microraft</groupId><artifactId>microraft</artifactId><version>0.7</version></artifactItem>
                <artifactItem><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>4.0.2</version></artifactItem>
                <artifactItem><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.8</version></artifactItem>
                <artifactItem><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.5.7-6</version></artifactItem>
                <artifactItem><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.10.1</version></artifactItem>
                <artifactItem><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.8</version></artifactItem>
                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-config</artifactId><version>1.9.0</version></artifactItem>
                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>1.9.0</version></artifactItem>
                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>1.9.0</version></artifactItem>
                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>1.9.0</version></artifactItem>
                <artifactItem><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>1.9.0</version></artifactItem>
                <artifactItem><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>10.10</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
