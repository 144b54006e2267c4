namespace OrleansMl.Core.Outcomes;

/// <summary>Finds where a fault begins and ends, from each row's evidence for it.</summary>
internal static class RowRuns
{
    /// <summary>Returns the run of rows with the largest sum (Kadane's algorithm).</summary>
    public static (int Start, int End, double Sum) FindLargest(double[] evidence)
    {
        (int Start, int End, double Sum) best = default;
        var start = 0;
        var sum = 0.0;
        for (var row = 0; row < evidence.Length; row++)
        {
            if (sum <= 0)
            {
                start = row;
                sum = 0;
            }

            sum += evidence[row];
            if (sum > best.Sum)
                best = (start, row + 1, sum);
        }

        return best;
    }

    /// <summary>Returns the length of the first rows with the largest sum; 0 if no sum is positive.</summary>
    public static int CountLeading(IEnumerable<double> evidence)
    {
        (int Rows, double Sum) best = default;
        var sum = 0.0;
        foreach (var (row, value) in evidence.Index())
        {
            sum += value;
            if (sum > best.Sum)
                best = (row + 1, sum);
        }

        return best.Rows;
    }
}
