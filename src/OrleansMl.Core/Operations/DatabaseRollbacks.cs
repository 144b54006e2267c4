using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Operations;

/// <summary>Reads the database's latest rollback from the catalog.</summary>
public static class DatabaseRollbacks
{
    /// <summary>The key of the row, among those of the kind <see cref="CatalogKinds.Database"/>.</summary>
    public const string Key = "rollback";

    /// <summary>Returns null if the database was never rolled back under running silos.</summary>
    public static async Task<DatabaseRollback?> FindRollbackAsync(
        this ICatalog catalog,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(catalog);
        var rows = await catalog.ListAsync(new(CatalogKinds.Database, [], Key), cancellationToken);
        return rows is [var row] ? Parse(row.Summary) : null;
    }

    /// <summary>Parses the row's summary.</summary>
    public static DatabaseRollback? Parse(string summary) =>
        JsonSerializer.Deserialize<DatabaseRollback>(summary, ContractsJson.Options);

    /// <summary>Checks whether the status and the alert still report a rollback.</summary>
    public static bool IsRecent(this DatabaseRollback? rollback, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        return time.GetUtcNow() - rollback?.To < TimeSpan.FromDays(1);
    }
}
