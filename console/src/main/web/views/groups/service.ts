/** Whether SQL, Connect or a table keeps its state in a group, as in Java's `InternalTopic.isOfService`. */
export const isOfService = (group: string) => group.startsWith("_barnabas_") || group.startsWith("barnabas-connect-");
