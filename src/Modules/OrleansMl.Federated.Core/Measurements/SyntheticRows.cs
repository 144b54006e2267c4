using System.Globalization;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Creates rows with the measured distribution of each column. The columns are independent, so a model learns only their scales from them.</summary>
public static class SyntheticRows
{
    private const int Count = 2_000;

    /// <summary>Each listed category gets at least this many rows, so that the training split has it.</summary>
    private const int MinRowsPerValue = 10;

    /// <summary>However sparse a column is, this many rows show its distribution.</summary>
    private const int MinPresent = 200;

    private const double MinCount = 1e-9;

    /// <summary>Returns the rows as JSON Lines. Equal statistics give equal rows.</summary>
    /// <exception cref="InvalidInputException">A number has no values.</exception>
    public static string ToJsonLines(FederatedStatistics statistics)
    {
        var count = Math.Max(
            Count,
            2 * MinRowsPerValue * statistics.Columns.Max(column => column.Column.Values.Count)
        );
        var rows = Enumerable.Range(0, count).Select(_ => new JsonObject()).ToArray();
        var random = new SplitMix64(1);
        foreach (var column in statistics.Columns)
        {
            var present = count - CountMissing(statistics, column, count);
            var values = new JsonNode?[count];
            (
                column.Column.Min is null
                    ? Categories(column, present)
                    : Numbers(statistics, column, present)
            ).CopyTo(values, 0);
            for (var i = 0; i < count; i++)
            {
                var other = i + (int)random.NextBelow(count - i);
                (values[i], values[other]) = (values[other], values[i]);
                rows[i][column.Column.Name] = values[i];
            }
        }
        return string.Concat(rows.Select(row => row.ToJsonString() + "\n"));
    }

    /// <summary>A model accepts missing values only if its rows have some. Statistics hide those of a few devices, so they rule out none.</summary>
    private static int CountMissing(
        FederatedStatistics statistics,
        FederatedColumn column,
        int count
    )
    {
        if (column.Missing <= statistics.CountMargin)
            return MinRowsPerValue;

        var measured = Math.Round(count * column.Missing / Math.Max(1, statistics.Examples));
        var present = Math.Max(MinPresent, MinRowsPerValue * column.Column.Values.Count);
        return (int)Math.Clamp(measured, MinRowsPerValue, count - present);
    }

    private static JsonNode[] Numbers(
        FederatedStatistics statistics,
        FederatedColumn column,
        int count
    )
    {
        var fractions = Enumerable.Range(0, count).Select(i => (i + 0.5) / count);
        var isNoisy = statistics.CountMargin > 0;
        if (column is not { Mean: { } mean, StandardDeviation: { } deviation })
        {
            if (isNoisy || column.Missing + column.Other > 0)
                throw new InvalidInputException(
                    $"statistics.dataset: too few devices have numbers in the column '{column.Column.Name}', or the privacy noise hides them."
                );

            // So few devices took part that only the declared range is known.
            var min = column.Column.Min!.Value;
            var max = column.Column.Max!.Value;
            return [.. fractions.Select(each => JsonValue.Create(double.Lerp(min, max, each)))];
        }

        // The moments are more precise than the histogram, and a model's scaling comes from them.
        double[] values = [.. fractions.Select(BinnedQuantiles.Of(column, isNoisy).Find)];
        var center = values.Average();
        var spread = Math.Sqrt(values.Average(value => (value - center) * (value - center)));
        var scale = deviation > 0 && spread > 0 ? deviation / spread : 1;
        return [.. values.Select(value => JsonValue.Create(mean + ((value - center) * scale)))];
    }

    private static JsonNode[] Categories(FederatedColumn column, int count)
    {
        var names = column.Column.Values;
        var counts = column.Counts.Select(each => Math.Max(MinCount, each)).ToList();
        var free = count - (MinRowsPerValue * names.Count);
        var total = counts.Sum();

        List<JsonNode> values = [];
        var below = 0.0;
        foreach (var (index, name) in names.Index())
        {
            below += counts[index];
            var end = ((index + 1) * MinRowsPerValue) + (int)Math.Round(free * below / total);
            while (values.Count < end)
                values.Add(JsonValue.Create(name));
        }
        return [.. values];
    }
}
