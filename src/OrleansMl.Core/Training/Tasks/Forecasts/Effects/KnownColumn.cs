using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>A known column whose past values belong to a series' history.</summary>
/// <param name="Feature">Its position among the features of the trees.</param>
public sealed record KnownColumn(InputPlan Input, int Feature)
{
    /// <summary>A serving silo keeps 4 bytes per column and step.</summary>
    private const int MaxColumns = 16;

    /// <summary>Chooses the numbers, flags and categories. A monotone constraint leaves a column to the trees, which enforce it.</summary>
    public static IReadOnlyList<KnownColumn> Choose(ModelPlan model) =>
        [
            .. model
                .Inputs.Select(
                    (input, i) =>
                        new KnownColumn(input, model.Inputs.Take(i).Sum(earlier => earlier.Width))
                )
                .Where(column =>
                    column.Input.Transform
                        is NumberTransform
                            or BinaryTransform
                            or CategoryTransform
                    && model.Trees!.DirectionOf(column.Input.Name, column.Input.Column) == 0
                )
                .OrderBy(column => column.Input.Transform is NumberTransform)
                .Take(MaxColumns),
        ];

    /// <summary>Encodes a cell as the graph does for the trees.</summary>
    internal float Encode(ColumnBatch cells, int row)
    {
        if (Input.Transform is CategoryTransform category)
            return 1
                + Vocabulary
                    .Of(category.Values)
                    .IndexOf(CategoryText.Of(Input.Source, cells, row) ?? "");

        var value =
            cells.Missing?[row] is true ? double.NaN
            : cells.Booleans is { } flags ? Convert.ToDouble(flags[row])
            : cells.Numbers?[row] ?? cells.Integers?[row] ?? double.NaN;
        return Input.Transform is BinaryTransform binary
            ? Convert.ToSingle(double.IsNaN(value) ? binary.Fill : value != 0)
            : ((NumberTransform)Input.Transform).Apply(value);
    }
}
