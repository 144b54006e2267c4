using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The values of one input in a table, as the model receives them.</summary>
/// <param name="Input">The input.</param>
/// <param name="Column">The column that holds it, possibly with other inputs.</param>
/// <param name="Offset">The position of its first value in a row.</param>
/// <param name="Width">The number of its values per row.</param>
internal sealed record InputSlice(InputPlan Input, FeatureColumn Column, int Offset, int Width)
{
    /// <summary>Lists the inputs of a table that was loaded for a model.</summary>
    public static IReadOnlyList<InputSlice> Of(ModelPlan model, SplitTable table)
    {
        List<InputSlice> slices = [];
        foreach (var (group, column) in InputGroup.Of(model).Zip(table.Features))
        {
            var offset = 0;
            foreach (var input in group.Inputs)
            {
                var width = column is FeatureColumn.Image image
                    ? image.Length
                    : Math.Max(1, InputGroup.DenseWidthOf(input.Transform));
                slices.Add(new InputSlice(input, column, offset, width));
                // The target means of a category are no part of the input.
                offset += width + ((input.Transform as CategoryTransform)?.MeansPerValue ?? 0);
            }
        }
        return slices;
    }

    /// <summary>Returns a value of a row: a number, a pixel or the index of a category.</summary>
    public float Read(int row, int index) =>
        Column switch
        {
            FeatureColumn.Image image => image.Pixels(row)[index],
            FeatureColumn.Category category => category.Index[row][0],
            FeatureColumn.Sparse sparse => sparse.Values.Read(row, Offset + index),
            _ => ((FeatureColumn.Dense)Column).Values[row][Offset + index],
        };

    /// <summary>Copies the values of a row.</summary>
    public float[] Read(int row) =>
        [.. Enumerable.Range(0, Width).Select(index => Read(row, index))];

    /// <summary>Returns whether a row has these values. Missing values are equal.</summary>
    public bool Matches(int row, float[] values)
    {
        for (var index = 0; index < Width; index++)
        {
            if (!Read(row, index).Equals(values[index]))
                return false;
        }
        return true;
    }
}
