<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>schemas-data</artifactId>
  <description>Maps the three formats to Kafka Connect's data types, for SQL and for Connect's converters</description>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId></dependency>
    <!-- Connect's exceptions extend KafkaException. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
  </dependencies>
</project>
