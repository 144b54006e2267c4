using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>Receives a file, up to the size limit of uploads, and streams the predictions for its rows.</summary>
internal sealed class FilePredictions(
    ITableReader reader,
    PredictionStream stream,
    InferenceService service,
    ModelSignatures signatures,
    TrainingMissingWords missingWords,
    Spool spool,
    ImportSlots slots
)
{
    /// <summary>Scores the request's body as a file.</summary>
    public async Task PredictAsync(string model, string reference, HttpContext context)
    {
        var route = await service.RouteAsync(model, reference, context);
        var version = route.Version;
        var callers = await signatures.OfCallersAsync(version, context.RequestAborted);
        var training = await missingWords.FindAsync(version, context.RequestAborted);

        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var isTokenized = callers.Inputs.Any(input =>
            input is { Preprocessed: true, Kind: not ColumnKind.ImageFile }
        );
        var request = await TableUpload.ReceiveAsync(spool, folder, context) with
        {
            ExpectedNames = TableInputs.Names(callers),
            ImageColumns =
            [
                .. callers
                    .Inputs.Where(input => input.Kind is ColumnKind.ImageFile)
                    .SelectMany(input => new[] { input.Column ?? input.Name, input.Name }),
            ],
            Inherited = training.Options,
            TrainingColumns = training.Columns,
            Categories = callers
                .Inputs.SelectMany(
                    input => input.Values,
                    (input, value) => (Column: input.Column ?? input.Name, Value: value)
                )
                .ToLookup(category => category.Column, category => category.Value),
            KeepsAllRows = true,
            // A stored version may not normalize its own inputs, although the import of a text file did.
            IsVerbatim =
                training.IsVerbatim
                || callers.Inputs.Any(input => input.Dimensions is not null)
                || isTokenized,
            KeepsSpaces = isTokenized,
        };
        using var table = await DedicatedThread.RunAsync(
            () => reader.Open(request),
            context.RequestAborted
        );
        var scored = new ScoredTable(
            new RowSource($"'{request.File.Name}'", table.Schema) { IsFile = true },
            [.. table.Reading, .. training.Notes],
            columns => ReadAsync(table, columns, context.RequestAborted)
        )
        {
            Images = table.Images,
        };
        await stream.WriteAsync(route, scored, context);
    }

    private static async IAsyncEnumerable<(TableBatch Batch, int[] Rows)> ReadAsync(
        ITable table,
        IReadOnlyList<TableColumn> columns,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var batches = table.Read(columns, cancellationToken).GetEnumerator();
        while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
            yield return (batches.Current, [.. Enumerable.Range(0, batches.Current.Rows)]);
    }
}
