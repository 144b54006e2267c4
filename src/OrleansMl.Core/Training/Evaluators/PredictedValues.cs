using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>
/// Reads a model's predictions from its outputs. A classifier's scores count as probabilities if they are from 0 to 1 and sum to 1.
/// Without scores, the first output with one string, boolean or integer per row is the label. A regression's prediction is the first
/// output with one number per row.
/// </summary>
public static class PredictedValues
{
    private const double SumTolerance = 1e-3;

    /// <summary>Checks whether an output may be needed, to avoid copying irrelevant ones with thousands of elements per row.</summary>
    public static bool MayBeNeeded(InferenceTensor output)
    {
        ArgumentNullException.ThrowIfNull(output);
        return output.Shape.Count is 1 or 2;
    }

    /// <summary>Reads one prediction per row. Empty if the outputs contain neither a class nor a number.</summary>
    public static IReadOnlyList<PredictedValue> Read(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> outputs
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(outputs);
        // The margins of a classifier without probabilities do not show its class.
        if (
            signature is { LabelOutput: { } imported, ProbabilitiesOutput: null }
            && outputs.All(output => output.Name != imported)
        )
            return [];

        // A named task's text, such as a list of spans, is not a class.
        if (signature is { Task: not "regression", Objective: null })
        {
            if (ModelOutputs.FindClasses(signature, outputs) is { } classes)
                return OfClassifier(signature, classes);

            if (outputs.FirstOrDefault(IsLabel) is { } label)
                return [.. Texts(label).Select(text => new PredictedValue { Label = text ?? "" })];
        }
        return ReadNumbers(outputs);
    }

    /// <summary>Returns whether the responses of a version without a named task hold a class.</summary>
    internal static bool HasClasses(ModelSignature signature)
    {
        if (signature.Task == "regression")
            return false;

        InferenceTensor[] outputs =
        [
            .. signature
                .Outputs.Where(output => !output.Auxiliary)
                .Select(output => new InferenceTensor
                {
                    Name = output.Name,
                    Datatype = output.Datatype,
                    Shape = [.. output.Shape.Select(Math.Abs).DefaultIfEmpty(1)],
                    Data = ReadOnlyMemory<byte>.Empty,
                }),
        ];
        return signature.ClassLabels.Count > 0
            || ModelOutputs.FindClasses(signature, outputs) is not null
            || outputs.Any(IsLabel);
    }

    /// <summary>Reads the first output with one number per row; empty if there is none.</summary>
    internal static IReadOnlyList<PredictedValue> ReadNumbers(IEnumerable<InferenceTensor> outputs)
    {
        var number = outputs.FirstOrDefault(output => IsScore(output) && IsOne(output));
        return number is null
            ? []
            :
            [
                .. Enumerable
                    .Range(0, TensorElement.Rows(number))
                    .Select(row => new PredictedValue
                    {
                        Number = TensorElement.Number(number.Datatype, number.Data.Span, row),
                    }),
            ];
    }

    private static PredictedValue[] OfClassifier(ModelSignature signature, ClassTensors found)
    {
        if (found.IsBinary)
            return Binary(found.Scores!, found.Label, found.Classes);

        var texts = found.Label is null
            ? null
            : Array.ConvertAll(Texts(found.Label), value => signature.LabelOf(value ?? ""));
        return found.Scores is { } scores
            ? Classes(scores, found.Classes, texts)
            : Array.ConvertAll(texts!, text => new PredictedValue { Label = text });
    }

    private static PredictedValue[] Binary(
        InferenceTensor probability,
        InferenceTensor? label,
        IReadOnlyList<string> labels
    )
    {
        var texts = label is null ? null : Texts(label);
        var values = new PredictedValue[TensorElement.Rows(probability)];
        for (var row = 0; row < values.Length; row++)
        {
            var yes = TensorElement.Number(probability.Datatype, probability.Data.Span, row);
            // Prefer the model's own label to the higher probability, since it may use a custom threshold.
            var isYes = texts is null ? yes >= 0.5 : texts[row] is "true" or "1";
            values[row] = Class([1 - yes, yes], labels, labels[isYes ? 1 : 0]);
        }
        return values;
    }

    private static PredictedValue[] Classes(
        InferenceTensor scores,
        IReadOnlyList<string> labels,
        string?[]? texts
    )
    {
        var values = new PredictedValue[TensorElement.Rows(scores)];
        var row = new double[labels.Count];
        for (var i = 0; i < values.Length; i++)
        {
            for (var k = 0; k < row.Length; k++)
                row[k] = TensorElement.Number(
                    scores.Datatype,
                    scores.Data.Span,
                    (i * row.Length) + k
                );
            values[i] = Class(row, labels, texts?[i]);
        }
        return values;
    }

    internal static PredictedValue Class(
        ReadOnlySpan<double> scores,
        IReadOnlyList<string> labels,
        string? said
    )
    {
        var best = 0;
        var sum = 0.0;
        var squares = 0.0;
        var areShares = true;
        for (var i = 0; i < scores.Length; i++)
        {
            if (scores[i] > scores[best])
                best = i;
            sum += scores[i];
            squares += scores[i] * scores[i];
            areShares &= scores[i] is >= 0 and <= 1;
        }
        var label = said ?? labels[best];
        if (!areShares || Math.Abs(sum - 1) > SumTolerance)
            return new PredictedValue { Label = label };

        // Sorted by falling probability, and then by position.
        var ranked = new (double NegatedScore, int Class)[scores.Length];
        for (var i = 0; i < scores.Length; i++)
            ranked[i] = (-scores[i], i);
        Array.Sort(ranked);

        Dictionary<string, double> kept = [];
        foreach (
            var (_, index) in ranked.AsSpan(0, Math.Min(ranked.Length, PredictedValue.MaxClasses))
        )
            kept.TryAdd(labels[index], scores[index]);
        var left = scores.Length - kept.Count;
        return new PredictedValue
        {
            Label = label,
            Confidence = kept.TryGetValue(label, out var confidence) ? confidence : scores[best],
            Probabilities = kept,
            Rest = left == 0 ? 0 : Math.Max(0, sum - kept.Values.Sum()) / left,
            Squares = squares,
        };
    }

    internal static string?[] Texts(InferenceTensor label)
    {
        var texts = new string?[TensorElement.Rows(label)];
        var offset = 0;
        for (var row = 0; row < texts.Length; row++)
            texts[row] = TensorElement.Category(label.Datatype, label.Data.Span, row, ref offset);
        return texts;
    }

    private static bool IsScore(InferenceTensor tensor) =>
        tensor.Datatype is "FP32" or "FP64" or "FP16" && tensor.Shape.Count > 0;

    private static bool IsLabel(InferenceTensor tensor) =>
        tensor.Datatype is "BYTES" or "INT64" or "INT32" or "BOOL"
        && tensor.Shape.Count > 0
        && IsOne(tensor);

    private static bool IsOne(InferenceTensor tensor) => tensor.Shape.Skip(1).All(d => d == 1);
}
