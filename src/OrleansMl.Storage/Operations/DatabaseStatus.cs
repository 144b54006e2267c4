namespace OrleansMl.Storage.Operations;

/// <summary>The result of a database health check.</summary>
/// <param name="Available">Whether the database responds and accepts writes.</param>
/// <param name="Detail">The error without secrets, or empty on success.</param>
public sealed record DatabaseStatus(bool Available, string Detail)
{
    /// <summary>Whether the cause is the database's setup. Unlike an outage or a failover, it lasts until an administrator acts.</summary>
    public bool RejectsWrites { get; init; }
}
