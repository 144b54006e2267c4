using System.Buffers;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>The rows of sums and means that spreadsheets have below a table.</summary>
internal static class TotalsRow
{
    private const int Shortest = 3;

    // Sums of rounded numbers are rounded too.
    private const double Tolerance = 1e-3;

    private static readonly string[] Names =
    [
        "total",
        "totals",
        "grand total",
        "sum",
        "sums",
        "summe",
        "gesamt",
        "gesamtsumme",
        "insgesamt",
        "somme",
        "suma",
        "totale",
        "totaal",
        "average",
        "mean",
        "mittelwert",
        "durchschnitt",
        "moyenne",
        "media",
        "promedio",
        "gemiddelde",
    ];

    private static readonly SearchValues<char> FirstLetters = SearchValues.Create(
        string.Concat(Names.Select(n => $"{n[0]}{char.ToUpperInvariant(n[0])}"))
    );

    private static readonly int Longest = Names.Max(n => n.Length) + 1;

    /// <summary>Checks whether a label suggests a totals row.</summary>
    public static bool IsNamed(ReadOnlySpan<char> label)
    {
        if (label.Length < Shortest || label.Length > Longest)
            return false;
        if (!FirstLetters.Contains(label[0]))
            return false;
        label = label.TrimEnd(':');
        foreach (var name in Names)
            if (label.Equals(name, StringComparison.OrdinalIgnoreCase))
                return true;
        return false;
    }

    /// <summary>Returns the line from which all rows are sums or means of the preceding ones; 0 if there is none.</summary>
    /// <param name="open">Opens the table at its first row.</param>
    public static long Find(Func<TableFile> open, int width)
    {
        var first = 0L;
        using (var file = open())
            while (file.Read())
                first =
                    !IsNamed(file.Label) ? 0
                    : first == 0 ? file.Line
                    : first;
        return
            first > 0
            && (
                AreSums(open, width, first, NumberText.Point)
                || AreSums(open, width, first, NumberText.Comma)
            )
            ? first
            : 0;
    }

    private static bool AreSums(Func<TableFile> open, int width, long first, char mark)
    {
        var sums = new double[width];
        var counts = new long[width];
        using var file = open();
        var isRow = file.Read();
        for (; isRow && file.Line < first; isRow = file.Read())
        for (var c = 0; c < width; c++)
            if (NumberText.TryParse(file[c], mark, out double value))
            {
                sums[c] += value;
                counts[c]++;
            }
        for (; isRow; isRow = file.Read())
        {
            var equal = 0;
            var other = 0;
            for (var c = 0; c < width; c++)
                if (!NumberText.TryParse(file[c], mark, out double value) || value == 0)
                    continue;
                else if (IsNear(value, sums[c]) || IsNear(value, sums[c] / counts[c]))
                    equal++;
                else
                    other++;
            if (equal == 0 || other > equal)
                return false;
        }
        return true;
    }

    private static bool IsNear(double value, double expected) =>
        Math.Abs(value - expected) <= Tolerance * Math.Abs(value);
}
