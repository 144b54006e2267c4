using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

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
        var rows = (int)inputs[0].Shape[0];
        if (inputs.FirstOrDefault(input => input.Shape[0] != rows) is { } other)
            throw new InvalidInputException(
                $"All inputs must have the same number of rows, but '{inputs[0].Name}' has {rows} and '{other.Name}' has {other.Shape[0]}."
            );

        var grid = plan.Grid!;
        var cells = new TimeCells(plan);
        var times = inputs.Take(cells.Count).Select(ToColumn).ToList();
        var parts = inputs.Take(plan.Keys.Count).Skip(cells.Count).Select(TextsOf).ToList();
        return
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => (SeriesTable.KeyOf(parts.Select(texts => texts[row])), TimeOf(row))),
        ];

        long TimeOf(int row)
        {
            var code = cells.Encode(times, row)
                ?? throw new InvalidInputException($"A row has no time in {cells.Names}.");
            return grid.ToLocalStep(
                cells.Decode(code, grid.Notation)
                    ?? throw new InvalidInputException($"time: {cells.DescribeUnread(code, grid)}.")
            );
        }
    }

    private static ColumnBatch ToColumn(InferenceTensor tensor) =>
        tensor.Datatype switch
        {
            TensorDatatypes.Bytes => new() { Texts = TextsOf(tensor) },
            "FP64" => new()
            {
                Numbers = MemoryMarshal.Cast<byte, double>(tensor.Data.Span).ToArray(),
            },
            _ => new() { Integers = MemoryMarshal.Cast<byte, long>(tensor.Data.Span).ToArray() },
        };

    internal static string[] TextsOf(InferenceTensor tensor)
    {
        var texts = new string[tensor.Shape[0]];
        var offset = 0;
        for (var row = 0; row < texts.Length; row++)
            texts[row] = TensorElement.Category(tensor.Datatype, tensor.Data.Span, row, ref offset)
                ?? "";
        return texts;
    }
}
