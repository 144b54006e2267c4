namespace OrleansMl.Storage.Operations;

/// <summary>Checks database availability for health checks.</summary>
public interface IDatabaseHealth
{
    /// <summary>Checks that the database responds and would accept writes, with a timeout of a few seconds. Does not throw if the database is unavailable.</summary>
    Task<DatabaseStatus> CheckAsync(CancellationToken cancellationToken);
}
