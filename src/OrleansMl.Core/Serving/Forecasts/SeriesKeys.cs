using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Reads the series and the time of each row of a request.</summary>
public static class SeriesKeys
{
    /// <summary>Validates the request's tensors, and returns its rows.</summary>
    /// <exception cref="InvalidInputException">A tensor is missing or invalid.</exception>
    public static IReadOnlyList<(string Key, long Time)> Read(
        ModelVersionId version,
        ForecastPlan plan,
        ModelSignature signature,
        InferenceRequest request
    )
    {
        var inputs = TensorValidation.Check(version, signature, request);
        var times = MemoryMarshal.Cast<byte, long>(inputs[0].Data.Span).ToArray();
        if (inputs.FirstOrDefault(input => input.Shape[0] != times.Length) is { } other)
            throw new InvalidInputException(
                $"All inputs must have the same number of rows, but '{inputs[0].Name}' has {times.Length} and '{other.Name}' has {other.Shape[0]}."
            );

        var parts = inputs.Take(plan.Keys.Count).Skip(1).Select(TextsOf).ToList();
        return
        [
            .. times.Select(
                (time, row) => (SeriesTable.KeyOf(parts.Select(texts => texts[row])), time)
            ),
        ];
    }

    internal static string[] TextsOf(InferenceTensor tensor)
    {
        var (texts, offset) = (new string[tensor.Shape[0]], 0);
        for (var row = 0; row < texts.Length; row++)
            texts[row] =
                TensorElement.Category(tensor.Datatype, tensor.Data.Span, row, ref offset) ?? "";
        return texts;
    }
}
