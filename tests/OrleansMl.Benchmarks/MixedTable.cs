using System.Globalization;

namespace OrleansMl.Benchmarks;

/// <summary>Generates a table like those that users train on: numbers, categories, missing values and a binary label.</summary>
internal static class MixedTable
{
    public const int Numbers = 14;
    public const int Categories = 6;
    public const string Label = "label";

    private const double MissingFraction = 0.05;

    private static readonly int[] Cardinalities = [2, 4, 7, 12, 30, 100];

    /// <summary>The input columns: the numbers <c>n0</c> to <c>n13</c>, then the categories <c>c0</c> to <c>c5</c>.</summary>
    public static IReadOnlyList<string> Inputs { get; } =
    [
        .. Enumerable.Range(0, Numbers).Select(column => $"n{column}"),
        .. Enumerable.Range(0, Categories).Select(column => $"c{column}"),
    ];

    /// <summary>Generates rows lazily. All seeds draw from the same distribution.</summary>
    public static IEnumerable<MixedRow> Generate(int rows, int seed)
    {
        var random = new Random(seed);
        for (var row = 0; row < rows; row++)
            yield return NextRow(random);
    }

    /// <summary>Writes rows with a header. A missing value is an empty cell.</summary>
    public static void WriteCsv(string path, IEnumerable<MixedRow> rows)
    {
        using var writer = new StreamWriter(path);
        writer.WriteLine(string.Join(',', Inputs.Append(Label)));
        foreach (var row in rows)
        {
            var numbers = row.Numbers.Select(value =>
                float.IsNaN(value) ? "" : value.ToString(CultureInfo.InvariantCulture)
            );
            var label = row.Label ? "true" : "false";
            writer.WriteLine(string.Join(',', numbers.Concat(row.Categories).Append(label)));
        }
    }

    private static MixedRow NextRow(Random random)
    {
        var score = NextNormal(random);
        var previous = 0.0;

        var numbers = new float[Numbers];
        for (var column = 0; column < Numbers; column++)
        {
            var value = (0.4 * previous) + NextNormal(random);
            score += (0.6 * Math.Sin(value + column)) + (0.3 * Math.Cos(column) * value * previous);
            previous = value;
            numbers[column] = IsMissing(column, random) ? float.NaN : Rescale(column, value);
        }

        var categories = new string[Categories];
        for (var column = 0; column < Categories; column++)
        {
            var level = (int)(Cardinalities[column] * Math.Pow(random.NextDouble(), 2));
            score += 0.6 * Math.Sin((7 * level) + column);
            categories[column] = IsMissing(column, random) ? "" : $"level-{level}";
        }
        return new MixedRow(numbers, categories, score > 0);
    }

    /// <summary>Turns a value into a measurement, a skewed amount or a count.</summary>
    private static float Rescale(int column, double value) =>
        (column % 4) switch
        {
            1 => (float)Math.Round(50 * Math.Exp(value), 2),
            2 => (float)Math.Round(40 + (8 * value)),
            _ => (float)Math.Round(value, 3),
        };

    private static bool IsMissing(int column, Random random) =>
        column % 3 == 0 && random.NextDouble() < MissingFraction;

    private static double NextNormal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
        * Math.Cos(Math.Tau * random.NextDouble());
}
