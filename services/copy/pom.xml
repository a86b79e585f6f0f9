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
  <artifactId>copy</artifactId>
  <description>Copies clusters and topics: imports, backups and standbys</description>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>coordinator</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sockets</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>objects</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tables-catalog</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim-ports</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
