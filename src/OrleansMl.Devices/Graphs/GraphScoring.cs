using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Devices.Graphs;

/// <summary>Scores an evaluation round's models on a device's held-out examples.</summary>
internal static class GraphScoring
{
    /// <summary>The examples that are loaded at a time.</summary>
    private const int Batch = 16;

    /// <exception cref="SecureFailedException">A model's output is not finite, which the sums would hide.</exception>
    public static LocalUpdate Run(
        GraphModel model,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        LocalTask task,
        Interruption interruption
    )
    {
        var scoring = task.Plan.Measure!.Scoring!;
        var sums = new MeasurementSums(task.Plan.Measure, examples.Count);
        var target = model.Columns.OfType<TargetColumn>().Single();
        DeviceWeights[] models = task.Compared is { } compared
            ? [task.Weights, compared]
            : [task.Weights];
        foreach (var indices in sums.Chosen.Chunk(Batch))
        {
            interruption.Check();
            var rows = Array.ConvertAll(indices, index => examples[index]);
            var targets = rows.Zip(indices, (row, index) =>
                    ToNumber(target.Encode(row, index), scoring)
                )
                .ToList();
            var predictions = Array.ConvertAll(models, weights =>
                GraphPredictor.Predict(model, weights, rows, interruption.Token)
            );
            foreach (var (row, actual) in targets.Index())
                sums.AddOutputs(
                    actual,
                    Array.ConvertAll(predictions, each => ToNumbers(each[row][scoring.Output]))
                );
        }
        return new LocalUpdate { Examples = 1, Sums = sums.ToValues() };
    }

    private static double ToNumber(Cell target, DeviceScoring scoring) =>
        scoring.Classes.Count > 0 ? BitConverter.ToInt64(target.Data.Span)
        : target.Data.Length == sizeof(double) ? BitConverter.ToDouble(target.Data.Span)
        : BitConverter.ToSingle(target.Data.Span);

    private static double[] ToNumbers(object output)
    {
        double[] values =
        [
            .. (output as Array ?? new[] { output })
                .Cast<object>()
                .Select(value => RawValue.ToNumber(value) ?? double.NaN),
        ];
        return values.All(double.IsFinite)
            ? values
            : throw new SecureFailedException(
                "The model's predictions are infinite or NaN, so it cannot be evaluated."
            );
    }
}
