using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Scoring;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Features;

/// <summary>Features that a model answers to the rows themselves.</summary>
/// <param name="columns">What it adds.</param>
/// <param name="model">The model.</param>
/// <param name="plan">Its inputs and outputs as columns.</param>
/// <param name="asked">Places of the outputs, in the columns' order.</param>
/// <param name="calls">Asks it.</param>
internal sealed class ModelFeatureView(
    IReadOnlyList<DatasetColumn> columns,
    ModelVersionId model,
    ScoringPlan plan,
    int[] asked,
    ScoringCalls calls
) : JoinedView(columns)
{
    private const int Together = 512;

    public override async ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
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
        foreach (var some in Enumerable.Range(0, rows.Rows).Chunk(Together))
        {
            var read = plan.Inputs.Read(inputs, some);
            if (read.Refused is [var note, ..])
                throw new InvalidInputException(
                    $"{model} cannot make a prediction for a row: {note.Text}. Remove such rows from the dataset."
                );
            var outputs = await calls.CallAsync(model, read.Tensors, stop);
            var answers = plan.Outputs.ToColumns(outputs, some.Length);
            parts.Add([.. asked.Select(place => answers[place])]);
        }
        return [.. Columns.Select((_, i) => ColumnBatch.Join([.. parts.Select(part => part[i])]))];
    }

    public override void Dispose() { }
}
