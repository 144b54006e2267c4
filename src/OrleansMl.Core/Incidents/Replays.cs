using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Incidents;

/// <summary>Builds the changes that apply a fault to other rows.</summary>
internal static class Replays
{
    /// <summary>Changes each value that is not missing. The second argument is uniform from 0 to 1.</summary>
    public static Action<double[][]> Map(int column, Func<double, double, double> change) =>
        rows =>
        {
            // The same numbers in each column, because columns that fail together fail in the same rows.
            var random = new SplitMix64(0);
            rows[column] = Array.ConvertAll(rows[column], value =>
                random.NextDouble() is var draw && double.IsNaN(value) ? value : change(value, draw)
            );
        };

    public static Action<double[][]> Replace(int column, double fraction, double replacement) =>
        Map(column, (value, draw) => draw < fraction ? replacement : value);

    /// <summary>Gives each value the one that has its rank in a block. Categories have no order, so theirs is random.</summary>
    public static Action<double[][]> Match(int column, ColumnHistory history, double[] sorted) =>
        Map(column, (value, draw) =>
        {
            var rank = history.Column.IsCategory ? draw : history.RankOf(value, draw);
            return sorted[Math.Min(sorted.Length - 1, (int)(rank * sorted.Length))];
        });

    public static Action<double[][]> Swap(int first, int second) =>
        rows =>
        {
            var kept = rows[first];
            rows[first] = rows[second];
            rows[second] = kept;
        };

    public static Action<double[][]> Shuffle(int column) =>
        rows =>
        {
            var random = new SplitMix64(0);
            rows[column] = [.. rows[column].OrderBy(_ => random.Next())];
        };
}
