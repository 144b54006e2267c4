using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>Streams the predictions for a dataset's rows in the same form as those for a file.</summary>
internal sealed class DatasetPredictions(
    IGrainFactory grains,
    InferenceService service,
    PredictionStream stream,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    /// <summary>Scores the dataset that the query names.</summary>
    public async Task PredictAsync(string model, string reference, HttpContext context)
    {
        // The route requires the permission to predict; the response also shows the dataset's rows.
        var caller = Caller.Of(context);
        if (!caller.Permissions.HasFlag(Permission.Read))
            throw RequestException.InsufficientScope(
                $"'{caller.Id}' is not allowed to read datasets. Predicting on a dataset requires a key with both read and predict permissions, such as a trainer key."
            );

        var name = QueryReading.Text(context.Request, "dataset")
            ?? throw RequestException.Invalid(
                "dataset: expected a dataset name in the query string."
            );
        await DataAccess.RequireDatasetAsync(context, name);
        var split = QueryReading.Text(context.Request, "split");
        if (split is not null && !DatasetSplits.TryParse(split, out _))
            throw RequestException.Invalid(
                $"split: expected train, validation or test, got '{split}'."
            );

        var route = await service.RouteAsync(model, reference, context);
        var version = route.Version;
        var dataset = await DatasetEndpoints.FindAsync(
            name,
            QueryReading.Text(context.Request, "version") ?? "latest",
            context
        );
        var blocked = await BlockedRows.FindWarningAsync(
            grains,
            dataset.Id,
            context.RequestAborted
        );
        using var images = await DatasetImages.OpenAsync(
            artifacts,
            dataset,
            context.RequestAborted
        );
        var table = new ScoredTable(
            RowSource.Of(dataset),
            blocked is null ? [] : [$"warning: {blocked}"],
            columns => ReadAsync(dataset, images, split, columns, context.RequestAborted)
        )
        {
            Images = images,
        };
        await stream.WriteAsync(route, table, context);
    }

    private async IAsyncEnumerable<(TableBatch Batch, int[] Rows)> ReadAsync(
        DatasetManifest dataset,
        DatasetImages images,
        string? split,
        IReadOnlyList<TableColumn> columns,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var wanted = columns.Select(column => column.Name).ToHashSet();
        List<DatasetColumn> stored =
        [
            .. dataset.Schema.Where(column => wanted.Contains(column.Name)),
        ];
        var before = 0L;
        foreach (var shard in dataset.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards
                .ReadRows(file.Path, stored, 0, long.MaxValue)
                .GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
            {
                var batch = batches.Current;
                var rows = batch.RowsOf(split);
                if (rows.Length > 0)
                    yield return (
                        await DedicatedThread.RunAsync(
                            () => ToTable(batch, rows, stored, columns, images, before),
                            cancellationToken
                        ),
                        rows
                    );
                before += batch.Rows;
            }
        }
    }

    private static TableBatch ToTable(
        DatasetBatch batch,
        int[] rows,
        List<DatasetColumn> stored,
        IReadOnlyList<TableColumn> columns,
        DatasetImages images,
        long before
    )
    {
        var byName = stored.Zip(batch.Columns).ToDictionary(column => column.First.Name);
        return new TableBatch(
            batch.Rows,
            [.. Enumerable.Range(1, batch.Rows).Select(row => before + row)],
            [.. columns.Select(Convert)],
            Unread: []
        );

        ColumnBatch Convert(TableColumn wanted)
        {
            var (column, values) = byName[wanted.Name];
            if (wanted.Kind == column.Kind)
                return values;

            var texts = new string?[batch.Rows];
            foreach (var row in rows)
                texts[row] =
                    column.Kind is ColumnKind.ImageFile && values.Texts![row] is { } hash
                        ? images.NameOf(hash)
                        : TextOf(column, values, row) ?? "";
            return new ColumnBatch { Texts = texts };
        }
    }

    private static string? TextOf(DatasetColumn column, ColumnBatch values, int row) =>
        values.Numbers is { } numbers && !double.IsNaN(numbers[row])
            ? numbers[row].ToString(CultureInfo.InvariantCulture)
            : CategoryText.Of(column, values, row);
}
