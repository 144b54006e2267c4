using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Engines.Torch.Tests.Datasets;

namespace OrleansMl.Engines.Torch.Tests.Training;

/// <summary>The result of a training, whose exported model predicts.</summary>
internal sealed record TrainedModel(
    TrainingOutcome Outcome,
    IReadOnlyList<DiagnosticsUpdate> Diagnostics
)
{
    /// <summary>The run's notes, warnings and findings.</summary>
    public string Report =>
        string.Join(
            ' ',
            [
                .. Outcome.Notes,
                .. Outcome.Warnings?.Select(warning => warning.Message) ?? [],
                .. Diagnostics
                    .SelectMany(each => each.Diagnostics.Findings)
                    .Select(finding => $"{finding}"),
            ]
        );

    public IReadOnlyList<PredictedValue> Predict(MemoryDataset rows)
    {
        var signature = Outcome.Signature!;
        var schema = rows.Manifest.Schema;
        var inputs = DatasetInputs.Of(signature, schema);
        var batch = rows.ReadShard("0", schema, [.. inputs.Columns.Select(column => column.Name)])
            .Single();
        var read = inputs.Read(batch.Columns, [.. Enumerable.Range(0, batch.Rows)]);
        Assert.Equal(batch.Rows, read.Rows.Length);

        using var session = TrainingBench.Reference.Load(Outcome.OnnxPath, signature);
        return [.. TaskEvaluator.Of(signature).Decode(session.Run(read.Tensors, []))];
    }
}
