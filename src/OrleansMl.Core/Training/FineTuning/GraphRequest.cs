using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Builds the request that a caller of a fine-tuned graph sends for some rows.</summary>
public static class GraphRequest
{
    /// <summary>Returns the graph's input tensors.</summary>
    /// <param name="plan">The graph's plan.</param>
    /// <param name="features">The raw values of each of the plan's input features; images are N × H × W × C.</param>
    public static IReadOnlyList<InferenceTensor> Of(
        GraphPlan plan,
        IReadOnlyList<InferenceTensor> features
    )
    {
        ArgumentNullException.ThrowIfNull(plan);
        var next = 0;
        List<InferenceTensor> tensors = [];
        foreach (var input in plan.Inputs)
        {
            tensors.Add(Of(input, [.. features.Take(next..(next + input.Features))]));
            next += input.Features;
        }
        return [.. tensors];
    }

    private static InferenceTensor Of(GraphInput input, List<InferenceTensor> features)
    {
        if (input.Preprocessing is not null || input.Layout is not null)
            return features[0] with { Name = input.Tensor.Name };

        var rows = (int)features[0].Shape[0];
        var columns = features.ConvertAll(TensorValues.Numbers);
        var datatype = input.Tensor.Datatype;
        var size = TensorDatatypes.SizeOf(datatype)!.Value;
        var data = new byte[columns.Sum(column => column.Length) * size];
        var width = rows == 0 ? 0 : data.Length / size / rows;
        var channels = input.IsChannelsFirst ? (int)input.RowShape[0] : 1;

        for (var i = 0; i < rows * width; i++)
        {
            var (row, position) = Math.DivRem(i, width);
            var (channel, pixel) = Math.DivRem(position, width / channels);
            var value =
                columns.Count > 1
                    ? columns[position][row]
                    : columns[0][(row * width) + (pixel * channels) + channel];
            TensorValues.Write(datatype, data.AsSpan(i * size, size), value, (long)value);
        }
        return new InferenceTensor
        {
            Name = input.Tensor.Name,
            Datatype = datatype,
            Shape = [rows, .. input.RowShape],
            Data = data,
        };
    }

    /// <summary>Returns rows of a tensor column as a graph's input.</summary>
    /// <exception cref="Contracts.InvalidInputException">The rows differ in shape, or the input cannot take them.</exception>
    public static InferenceTensor Of(GraphInput input, string column, TensorCell?[] cells)
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(cells);
        List<CellNote> rejected = [];
        var tensor = TensorCells.Stack(
            new ModelInput(input.Tensor),
            column,
            cells,
            [.. Enumerable.Range(0, cells.Length)],
            rejected
        );
        return rejected is [var first, ..]
            ? throw new Contracts.InvalidInputException(
                $"The graph's input '{input.Tensor.Name}' cannot take a row of the dataset: {first.Text}."
            )
            : tensor;
    }
}
