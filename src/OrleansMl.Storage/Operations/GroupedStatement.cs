namespace OrleansMl.Storage.Operations;

/// <summary>A statement that waits for the next transaction of <see cref="GroupedStatements"/>.</summary>
internal sealed record GroupedStatement(string Sql, (string Name, object? Value)[] Parameters);
