namespace OrleansMl.Storage.Operations;

/// <summary>A statement that waits for the next <see cref="GroupCommit"/>.</summary>
internal sealed record GroupedStatement(
    string Sql,
    (string Name, object? Value)[] Parameters,
    CancellationToken CancellationToken
)
{
    /// <summary>The number of changed rows, or null if the group's transaction failed.</summary>
    public TaskCompletionSource<int?> Done { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
