using System.Data.Common;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Tests.Stores.Faults;

/// <summary>SQLite as one process sees it, until it dies.</summary>
internal sealed class FaultyDatabase(Database inner, StepPlan plan)
    : Database(
        new DatabaseRetry(
            TimeSpan.FromMinutes(1),
            new ImpatientTime(),
            NullLogger<DatabaseRetry>.Instance
        )
    )
{
    public override string Invariant => inner.Invariant;

    public override string SqlFolder => inner.SqlFolder;

    public override string? SelectPlace => inner.SelectPlace;

    public override DbDataSource DataSource { get; } = new FaultyDataSource(inner.DataSource, plan);

    public override string Location => inner.Location;

    public override string Position(string text, char character) => inner.Position(text, character);

    public override string InJsonArray(string column, string parameter) =>
        inner.InJsonArray(column, parameter);

    public override string SelectFromJsonArray(string expression, string parameter) =>
        inner.SelectFromJsonArray(expression, parameter);

    public override string SelectBytes(string parameter) => inner.SelectBytes(parameter);

    public override string LockRow(string select) => inner.LockRow(select);

    public override Task PrepareAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => inner.PrepareAsync(connection, cancellationToken);

    public override Task LockMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => inner.LockMigrationsAsync(connection, cancellationToken);
}
