using System.Globalization;
using System.Text;
using OrleansMl.Contracts.History;

namespace OrleansMl.Console.Charts;

/// <summary>A series as a line of a chart.</summary>
/// <param name="Name">The name in the legend.</param>
/// <param name="Series">The series.</param>
internal sealed record TimeLine(string Name, HistorySeries Series)
{
    /// <summary>The height of the coordinate system of <see cref="Path"/>.</summary>
    public const int Height = 1000;

    /// <summary>The number of steps that have a value.</summary>
    public int Points { get; } = Series.Values.Count(value => value is not null);

    /// <summary>The highest value.</summary>
    public double Highest { get; } = Series.Values.Max() ?? 0;

    /// <summary>Returns the SVG path of the line, which is interrupted where values are missing. Step <c>i</c> spans x from <c>2i</c> to <c>2i + 2</c>.</summary>
    /// <param name="top">The value at the upper edge.</param>
    /// <param name="isArea">Whether to close each section along the lower edge.</param>
    public string Path(double top, bool isArea = false)
    {
        var values = Series.Values;
        var path = new StringBuilder();
        for (var step = 0; step < values.Count; step++)
        {
            if (values[step] is not { } value)
                continue;

            var y = (int)Math.Round(Height * (1 - (value / top)));
            var before = step > 0 ? values[step - 1] : null;
            var after = step + 1 < values.Count ? values[step + 1] : null;

            // A section covers its first and last step entirely, so a single value is a dash.
            if (before is null)
                path.Append(
                    CultureInfo.InvariantCulture,
                    $"M{2 * step} {(isArea ? $"{Height}V{y}" : y)}"
                );
            if (before != value || after != value)
                path.Append(CultureInfo.InvariantCulture, $"L{(2 * step) + 1} {y}");
            if (after is null)
                path.Append(
                    CultureInfo.InvariantCulture,
                    $"H{(2 * step) + 2}{(isArea ? $"V{Height}Z" : "")}"
                );
        }
        return path.ToString();
    }
}
