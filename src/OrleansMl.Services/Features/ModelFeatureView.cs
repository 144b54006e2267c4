using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Scoring;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Features;

/// <summary>Features computed by running a model on the rows.</summary>
/// <param name="columns">The columns to add.</param>
/// <param name="plan">Maps the model's inputs and outputs to columns.</param>
/// <param name="requested">The output indexes, in column order.</param>
/// <param name="openImages">Fetches the image files with the given hashes.</param>
internal sealed class ModelFeatureView(
    IReadOnlyList<DatasetColumn> columns,
    ModelVersionId model,
    ScoringPlan plan,
    int[] requested,
    ScoringCalls calls,
    Func<IEnumerable<string?>, CancellationToken, Task<DatasetImages>> openImages
) : JoinedView(columns)
{
    private const int BatchSize = 512;

    /// <summary>Maps rows to a model. An encoder reads the column that the join names in <c>keys</c>.</summary>
    public static ScoringPlan Plan(
        ModelSignature signature,
        FeatureOrigin origin,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        Encoders.InputOf(signature) is { } input
            ? ScoringPlan.Of(
                signature with
                {
                    Inputs = [input with { Column = origin.Keys[0] }],
                },
                [schema.First(column => column.Name == origin.Keys[0])],
                [],
                ""
            )
            : ScoringPlan.Of(signature, schema, [], "");

    /// <summary>Returns a model's input as the callers of a model that uses its features send it.</summary>
    public static TensorSignature AsSent(
        TensorSignature input,
        ModelSignature signature,
        FeatureOrigin origin
    ) =>
        Encoders.InputOf(signature) is null
            ? input
            : input with
            {
                Name = origin.Keys[0],
                Column = null,
            };

    public override async ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        JoinCounts counts,
        CancellationToken stop
    )
    {
        var names = rows.Schema.ToList();
        ColumnBatch[] inputs =
        [
            .. plan.Inputs.Columns.Select(column =>
                rows.Columns[names.FindIndex(c => c.Name == column.Name)]
            ),
        ];
        List<IReadOnlyList<ColumnBatch>> parts = [];
        var files = inputs
            .Where((_, i) => plan.Inputs.Columns[i].Kind is ColumnKind.ImageFile)
            .ToList();

        foreach (var group in Enumerable.Range(0, rows.Rows).Chunk(BatchSize))
        {
            using var images =
                files.Count == 0
                    ? null
                    : await openImages(
                        files.SelectMany(column => group.Select(row => column.Texts![row])),
                        stop
                    );
            foreach (var some in plan.Inputs.Split(inputs, group, BatchSize, images))
            {
                var read = plan.Inputs.Read(inputs, some, images);
                if (read.Refused is [var note, ..])
                    throw new InvalidInputException(
                        $"{model} cannot make a prediction for a row: {note.Text}. Remove such rows from the dataset."
                    );
                var outputs = await calls.CallAsync(model, read.Tensors, stop);
                var predictions = plan.Outputs.ToColumns(outputs, some.Length);
                parts.Add([.. requested.Select(place => predictions[place])]);
            }
        }
        return [.. Columns.Select((_, i) => ColumnBatch.Join([.. parts.Select(part => part[i])]))];
    }

    public override void Dispose() { }
}
