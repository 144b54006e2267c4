using System.Globalization;
using Microsoft.VisualBasic.FileIO;

namespace OrleansMl.Benchmarks.Auto;

/// <summary>One split of a table.</summary>
/// <param name="Name">The table's name.</param>
/// <param name="Stem">The path before <c>.train.csv</c> and <c>.test.csv</c>.</param>
/// <param name="Target">The column to predict.</param>
/// <param name="Kind"><c>number</c> for regression.</param>
internal sealed record AutoTable(string Name, string Stem, string Target, string Kind)
{
    /// <summary>Reads the test rows as requests, with the model's input columns that are not empty, and their true targets.</summary>
    public (List<Dictionary<string, object?>> Rows, List<string> Truths) ReadTest(
        HashSet<string> inputs
    )
    {
        using var parser = new TextFieldParser($"{Stem}.test.csv") { Delimiters = [","] };
        var header = parser.ReadFields()!;
        var (rows, truths) = (new List<Dictionary<string, object?>>(), new List<string>());
        while (parser.ReadFields() is { } cells)
        {
            truths.Add(cells[Array.IndexOf(header, Target)]);
            rows.Add(
                header
                    .Zip(cells)
                    .Where(cell => inputs.Contains(cell.First) && cell.Second.Length > 0)
                    .ToDictionary(cell => cell.First, object? (cell) => cell.Second)
            );
        }
        return (rows, truths);
    }

    /// <summary>Returns the accuracy or the R² of predictions. A missing one counts as a wrong class, or as the mean.</summary>
    public double Score(IReadOnlyList<string?> predictions, IReadOnlyList<string> truths)
    {
        if (Kind != "number")
            return predictions
                .Zip(truths, (ours, truth) => ours is not null && AreEqual(ours, truth) ? 1.0 : 0)
                .Average();

        var mean = truths.Average(Number);
        var errors = predictions.Zip(truths, (ours, truth) =>
            Math.Pow((ours is null ? mean : Number(ours)) - Number(truth), 2)
        );
        return 1 - (errors.Sum() / truths.Sum(truth => Math.Pow(Number(truth) - mean, 2)));
    }

    // An import reads a column of yes and no, or of 1 and 0, as true and false.
    private static bool AreEqual(string prediction, string truth) =>
        (prediction.ToUpperInvariant(), truth.ToUpperInvariant()) switch
        {
            ("TRUE", "YES" or "1") or ("FALSE", "NO" or "0") => true,
            var (ours, other) => ours == other,
        };

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
