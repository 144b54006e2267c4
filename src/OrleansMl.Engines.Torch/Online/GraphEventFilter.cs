using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// Finds the events that an imported graph cannot take. Its inputs are neither imputed nor clipped, so one missing number would turn the
/// weights into NaN, and one unknown token ID would fail every attempt at the same position.
/// </summary>
internal sealed class GraphEventFilter
{
    private readonly Dictionary<
        string,
        List<(GraphInput Input, GraphInputRange? Range)>
    > _readers = [];

    /// <summary>Prepares the checks of a plan; there are none if it has no graph.</summary>
    public GraphEventFilter(TrainingPlan plan)
    {
        var next = 0;
        foreach (var input in plan.Model.Graph?.Inputs ?? [])
        {
            var range = GraphInputRange.Of(plan.Continuation!.Start.Graph!.Source, input.Tensor);
            foreach (var feature in plan.Model.Inputs.Take(next..(next + input.Features)))
                _readers[feature.Column] =
                [
                    .. _readers.GetValueOrDefault(feature.Column) ?? [],
                    (input, range),
                ];
            next += input.Features;
        }
    }

    /// <summary>Returns each row of a column that the graph cannot take, with the offending value. That is null if the value is missing.</summary>
    public IEnumerable<(int Row, string? Value)> FindInvalid(
        string column,
        ColumnBatch values,
        int rows
    )
    {
        if (values.Pixels is not null || !_readers.TryGetValue(column, out var readers))
            yield break;

        var width = (values.Vectors?.Length ?? rows) / rows;
        for (var row = 0; row < rows; row++)
        {
            for (var i = 0; i < width; i++)
            {
                var value = values.Vectors?[(row * width) + i]
                    ?? TableColumnWriter.RawNumber(values, row);
                if (Accept(readers, value))
                    continue;

                yield return (
                    row,
                    double.IsNaN(value) ? null : value.ToString("G9", CultureInfo.InvariantCulture)
                );
                break;
            }
        }
    }

    private static bool Accept(
        List<(GraphInput Input, GraphInputRange? Range)> readers,
        double value
    ) =>
        readers.TrueForAll(reader =>
            reader.Range?.Contains(value)
            ?? (
                double.IsNaN(value)
                    ? reader.Input.Tensor.AllowsMissing
                    : float.IsFinite((float)value)
            )
        );
}
