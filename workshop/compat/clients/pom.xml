<?xml version="1.0" encoding="UTF-8"?>
<!-- The clients of ./barnabas test, whose jars one run of Maven collects. Each artifact id is its folder's name. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.barnabas</groupId>
  <artifactId>quick-clients</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <modules>
    <module>java-2.8.2</module>
    <module>java-3.9.1</module>
    <module>java-4.4.0</module>
    <module>kafka-tools</module>
    <module>spring-kafka</module>
    <module>streams</module>
  </modules>
</project>
