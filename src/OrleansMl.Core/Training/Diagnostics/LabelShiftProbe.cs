namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Tests whether the inputs depend on the label of a nearby row more than on their own, with a G-test per feature.</summary>
internal static class LabelShiftProbe
{
    private const int MaxShift = 3;
    private const int FeatureBins = 4;
    private const int TargetBins = 12;
    private const int NumberBins = 4;

    /// <summary>High enough for the largest of a few thousand tests.</summary>
    private const double MinSignificance = 5.5;

    /// <summary>Returns the offset from a row to the row that holds its label, and the evidence in standard deviations; null if the labels are aligned.</summary>
    public static (int Shift, double Significance, double Unshifted)? Find(ProbeRows rows)
    {
        var targets = BinTargets(rows);
        var bins = Array.ConvertAll(rows.Features, Bin);
        var significance = Enumerable
            .Range(-MaxShift, (2 * MaxShift) + 1)
            .ToDictionary(
                shift => shift,
                shift =>
                    Enumerable
                        .Range(0, rows.Width)
                        .Max(feature => Test(bins, rows.Width, feature, targets, shift))
            );

        // In sorted rows and time series, all nearby rows are about equally informative.
        var (best, evidence) = significance.MaxBy(pair => pair.Value);
        var isClear =
            evidence >= MinSignificance
            && evidence >= 2 * Math.Max(significance[0], significance[-best]);
        return isClear ? (best, evidence, Math.Max(0, significance[0])) : null;
    }

    private static byte Bin(float standardized) =>
        standardized switch
        {
            < -0.67f => 0,
            < 0 => 1,
            < 0.67f => 2,
            _ => 3,
        };

    private static int[] BinTargets(ProbeRows rows)
    {
        if (rows.Classes > 0)
            return Array.ConvertAll(rows.Targets, target => (int)target % TargetBins);

        float[] sorted = [.. rows.Targets.Order()];
        float[] edges =
        [
            .. Enumerable
                .Range(1, NumberBins - 1)
                .Select(i => sorted[i * sorted.Length / NumberBins]),
        ];
        return Array.ConvertAll(rows.Targets, target => edges.Count(edge => target > edge));
    }

    private static double Test(byte[] bins, int width, int feature, int[] targets, int shift)
    {
        var cells = new int[FeatureBins * TargetBins];
        var byBin = new int[FeatureBins];
        var byTarget = new int[TargetBins];
        for (var row = Math.Max(0, -shift); row < targets.Length - Math.Max(0, shift); row++)
        {
            var bin = bins[(row * width) + feature];
            var target = targets[row + shift];
            cells[(bin * TargetBins) + target]++;
            byBin[bin]++;
            byTarget[target]++;
        }

        var degrees =
            (byBin.Count(count => count > 0) - 1) * (byTarget.Count(count => count > 0) - 1);
        if (degrees < 1)
            return 0;

        var g =
            2
            * (
                SumOfLogs(cells) - SumOfLogs(byBin) - SumOfLogs(byTarget) + SumOfLogs([byBin.Sum()])
            );

        // The Wilson-Hilferty approximation turns a chi-squared statistic into a normal one.
        var variance = 2.0 / (9 * degrees);
        return (Math.Cbrt(Math.Max(0, g) / degrees) - (1 - variance)) / Math.Sqrt(variance);
    }

    private static double SumOfLogs(int[] counts) =>
        counts.Sum(count => count > 0 ? count * Math.Log(count) : 0);
}
