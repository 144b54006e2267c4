namespace OrleansMl.Storage.Operations;

/// <summary>Migrates the database to this build's schema.</summary>
public interface IDatabaseMigrator
{
    /// <summary>Applies pending migrations under a database lock, so silos may call it concurrently and at every start. Waits for a database that is still starting.</summary>
    /// <returns>How many migrations this call applied.</returns>
    /// <exception cref="Contracts.ConflictException">The database was made by a newer build, an applied migration differs from this build's, or silos that are too old are running.</exception>
    /// <exception cref="Contracts.UnavailableException">The database did not respond in time.</exception>
    Task<int> MigrateAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="MigrateAsync(CancellationToken)"/>
    /// <param name="heartbeatTimeout">How long a listed silo that is too old must be silent to count as stopped. The default is 15 s.</param>
    Task<int> MigrateAsync(TimeSpan heartbeatTimeout, CancellationToken cancellationToken);
}
