using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>A head's predictions for some rows, matching the exported graph.</summary>
/// <param name="Values">Category: probabilities, rows × classes. Binary: the probability of true. Number: the value in its own unit, less <see cref="HeadPlan.TargetOffset"/>. Representation: rows × width. Objective: each row's statistics.</param>
/// <param name="Classes">Category: the class of the largest logit; else empty.</param>
internal sealed record HeadPrediction(float[] Values, int[] Classes)
{
    /// <summary>Converts all of a network's outputs, with quantiles in order.</summary>
    public static IReadOnlyList<HeadPrediction> Of(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyList<torch.Tensor> outputs
    ) => SortQuantiles(heads, [.. heads.Select((head, i) => Of(head, outputs[i]))]);

    /// <summary>Sorts each row's quantiles of one column, as the exported graph does. The given arrays are not changed.</summary>
    public static IReadOnlyList<HeadPrediction> SortQuantiles(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyList<HeadPrediction> predictions
    )
    {
        var sorted = predictions.ToArray();
        foreach (var group in QuantileGroups.Of(heads))
        {
            foreach (var head in group)
                sorted[head] = new HeadPrediction([.. predictions[head].Values], []);

            var values = new float[group.Length];
            for (var row = 0; row < sorted[group[0]].Values.Length; row++)
            {
                for (var i = 0; i < group.Length; i++)
                    values[i] = sorted[group[i]].Values[row];
                Array.Sort(values);
                for (var i = 0; i < group.Length; i++)
                    sorted[group[i]].Values[row] = values[i];
            }
        }
        return sorted;
    }

    /// <summary>Converts a head's raw output.</summary>
    public static HeadPrediction Of(HeadPlan head, torch.Tensor output)
    {
        using var scope = torch.NewDisposeScope();
        var raw = output.detach();
        switch (head.Type)
        {
            case FeatureType.Category:
                var probabilities = Floats(raw.softmax(1));
                if (head.IsOrdered)
                    return Of(head, probabilities);
                var logits = Floats(raw);
                var classes = new int[raw.shape[0]];
                for (var row = 0; row < classes.Length; row++)
                    classes[row] = CategoryMetrics.IndexOfMax(
                        logits.AsSpan(row * head.Classes.Count, head.Classes.Count)
                    );
                return new HeadPrediction(probabilities, classes);
            case FeatureType.Binary:
                return new HeadPrediction(Floats(raw.sigmoid()), []);
            default:
                return new HeadPrediction(
                    Floats(raw.mul(head.TargetScale).add(head.TargetShift)),
                    []
                );
        }
    }

    /// <summary>Creates a prediction from probabilities or numbers.</summary>
    public static HeadPrediction Of(HeadPlan head, float[] values) =>
        new(
            values,
            head.Type is FeatureType.Category
                ? [.. values.Chunk(head.Classes.Count).Select(row => head.ClassOf(row))]
                : []
        );

    /// <summary>Returns the weighted mean of the predictions of an ensemble's members, with quantiles in order.</summary>
    public static IReadOnlyList<HeadPrediction> Mean(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyList<MemberPlan> members,
        IReadOnlyList<IReadOnlyList<HeadPrediction>> predicted
    ) =>
        SortQuantiles(
            heads,
            [
                .. heads.Select(
                    (head, i) =>
                        Mean(
                            head,
                            [.. predicted.Select((answer, m) => (members[m].Weight, answer[i]))]
                        )
                ),
            ]
        );

    /// <summary>Returns the weighted mean of several models' predictions.</summary>
    public static HeadPrediction Mean(
        HeadPlan head,
        IReadOnlyList<(double Weight, HeadPrediction Answer)> predicted
    )
    {
        if (predicted.Count == 1)
            return predicted[0].Answer;
        var sum = (float)predicted.Sum(answer => answer.Weight);
        var values = new float[predicted[0].Answer.Values.Length];
        foreach (var (weight, answer) in predicted)
        {
            for (var i = 0; i < values.Length; i++)
                values[i] += (float)weight / sum * answer.Values[i];
        }
        return Of(head, values);
    }

    /// <summary>Multiplies rates by the exposures of an output's rows from <paramref name="first"/> on, if it has any.</summary>
    public HeadPrediction WithExposures(SplitTable table, int head, int first) =>
        table.Targets.ElementAtOrDefault(head)?.Exposures is { } exposures
            ? new([.. Values.Select((rate, row) => rate * exposures[first + row][0])], [])
            : this;

    private static float[] Floats(torch.Tensor tensor) =>
        MemoryMarshal.Cast<byte, float>(tensor.cpu().contiguous().bytes).ToArray();
}
