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
  <artifactId>schemas-registry</artifactId>
  <description>The schema registry: its state in _schemas, its REST API, and the validation of produced records</description>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
