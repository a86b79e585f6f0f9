<?xml version="1.0" encoding="UTF-8"?>
<!-- Apache Kafka's tools for the full image (ADR 40). Not a module: only packaging/package uses it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>image-kafka-tools</artifactId>
  <packaging>pom</packaging>

  <properties>
    <!-- Parameters of dependency:copy-dependencies. The image already has Jackson, Log4j and the codecs. -->
    <includeScope>runtime</includeScope>
    <includeGroupIds>org.apache.kafka,net.sf.jopt-simple,net.sourceforge.argparse4j,com.fasterxml.jackson.dataformat,commons-validator</includeGroupIds>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-tools</artifactId>
      <version>${kafka.version}</version>
      <exclusions>
        <exclusion><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
