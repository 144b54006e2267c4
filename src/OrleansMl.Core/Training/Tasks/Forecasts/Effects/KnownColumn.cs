using OrleansMl.Contracts;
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

    private const int MaxQuotedLength = 60;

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
        if (Input.Transform is CategoryTransform)
            return Encode(CategoryText.Of(Input.Source, cells, row));

        var value =
            cells.Missing?[row] is true ? double.NaN
            : cells.Booleans is { } flags ? Convert.ToDouble(flags[row])
            : cells.Numbers?[row] ?? cells.Integers?[row] ?? double.NaN;
        return Encode(value);
    }

    /// <summary>Encodes a value that is written as in a CSV file. A blank one is missing.</summary>
    /// <exception cref="InvalidInputException">The value does not fit the column.</exception>
    internal float Encode(string? text)
    {
        if (Input.Transform is CategoryTransform category)
            return 1 + Vocabulary.Of(category.Values).IndexOf(text ?? "");
        if (string.IsNullOrWhiteSpace(text))
            return Encode(double.NaN);

        if (Input.Transform is BinaryTransform && ValueText.ToBoolean(text) is { } flag)
            return Encode(flag ? 1 : 0);
        if (Input.Transform is NumberTransform && ValueText.ToNumber(text) is { } number)
            return Encode(number);

        var expected = Input.Transform is BinaryTransform ? "true or false" : "a number";
        throw new InvalidInputException(
            $"history: expected {expected} for '{Input.Column}', got '{text[..Math.Min(text.Length, MaxQuotedLength)]}'."
        );
    }

    private float Encode(double value) =>
        Input.Transform is BinaryTransform binary
            ? Convert.ToSingle(double.IsNaN(value) ? binary.Fill : value != 0)
            : ((NumberTransform)Input.Transform).Apply(value);
}
