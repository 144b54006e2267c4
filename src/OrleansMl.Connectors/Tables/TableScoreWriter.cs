using System.Data.Common;
using System.Runtime.CompilerServices;
using OrleansMl.Connectors.Sql;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Connectors.Tables;

internal sealed class TableScoreWriter(
    SqlConnections connections,
    ILocalArtifacts artifacts,
    IDatasetShards shards
) : IScoreWriter
{
    private const int RowsPerBatch = 2_048;

    public bool Supports(ConnectionType type) =>
        type is ConnectionType.PostgreSql or ConnectionType.MySql or ConnectionType.SqlServer;

    public Task CheckAsync(
        ResolvedConnection connection,
        ScoringDestination destination,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) =>
        UseAsync(
            connection,
            session =>
                new TargetTable(session, connection.Type, destination).FindColumnsAsync(columns),
            cancellationToken
        );

    public Task WriteAsync(
        ResolvedConnection connection,
        ScoringDestination destination,
        DatasetManifest scores,
        RejectedRows? rejected,
        Func<Task> requireCurrent,
        CancellationToken cancellationToken
    ) =>
        UseAsync(
            connection,
            async session =>
            {
                var table = new TargetTable(session, connection.Type, destination);
                var columns = await table.FindColumnsAsync(scores.Schema)
                    ?? await table.CreateAsync(scores.Schema);
                await new TableUpsert(session, table, destination, columns).RunAsync(
                    ReadAsync(scores, columns, cancellationToken),
                    ReadKeysAsync(rejected, columns[..destination.Key.Count]),
                    columns.FindAll(column =>
                        rejected?.Outputs.Contains(column.Source.Name) is true
                    ),
                    requireCurrent
                );
            },
            cancellationToken
        );

    // No table row can match a missing key.
    private static IAsyncEnumerable<object?[][]> ReadKeysAsync(
        RejectedRows? rejected,
        List<DestinationColumn> key
    ) =>
        (rejected?.Keys ?? AsyncEnumerable.Empty<DatasetBatch>())
            .SelectMany(batch => ToRows(batch, key))
            .Where(row => !row.Contains(null))
            .Select(object?[] (row, index) => [.. row, index + 1L])
            .Chunk(RowsPerBatch);

    private static IEnumerable<object?[]> ToRows(
        DatasetBatch batch,
        List<DestinationColumn> columns
    ) =>
        Enumerable
            .Range(0, batch.Rows)
            .Select(row =>
                columns.Select((column, i) => column.GetValue(batch.Columns[i], row)).ToArray()
            );

    private async Task UseAsync(
        ResolvedConnection connection,
        Func<TableSession, Task> action,
        CancellationToken cancellationToken
    )
    {
        await using var opened = await connections.OpenAsync(connection, cancellationToken);
        try
        {
            await action(
                new TableSession(opened, connection.Options.TimeoutSeconds, cancellationToken)
            );
        }
        catch (DbException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw connections.Translate(connection, error);
        }
    }

    private async IAsyncEnumerable<object?[][]> ReadAsync(
        DatasetManifest scores,
        List<DestinationColumn> columns,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var number = 0L;
        foreach (var shard in scores.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards
                .ReadRows(file.Path, scores.Schema, 0, shard.Rows)
                .SelectMany(batch => ToRows(batch, columns))
                .Select(object?[] (row) => [.. row, ++number])
                .Chunk(RowsPerBatch)
                .GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
                yield return batches.Current;
        }
    }
}
