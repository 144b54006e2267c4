using OrleansMl.Updates.Measurements;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Decides which exact counts may be shown: those to which at least <see cref="MinDevices"/> devices provably contributed.</summary>
/// <param name="MaxOfFew">The most examples that fewer devices can have together.</param>
internal sealed record Disclosure(double MaxOfFew)
{
    public const int MinDevices = 5;

    private const int Few = MinDevices - 1;

    /// <summary>Covers the rounding of a device's sums to single precision.</summary>
    private const double SingleMargin = 1 + 1e-6;

    /// <summary>Bounds the largest devices by the example limit, and by the variance of the devices' sizes (Samuelson's inequality).</summary>
    public static Disclosure Of(MeasuredSums sums)
    {
        var bound = OfTotal(sums.Examples, sums.Devices).MaxOfFew;
        if (sums.Devices < MinDevices)
            return new(bound);

        var squares =
            SingleMargin
            * (
                sums.Values[MeasurementLayout.ExamplesSquared]
                + (sums.Devices * sums.Resolution / 2)
            )
            / MeasurementLayout.ProductScale(sums.Plan.MaxExamples);
        var mean = sums.Examples / sums.Devices;
        var variance = Math.Max(0, (squares / sums.Devices) - (mean * mean));
        var largest = (Few * mean) + Math.Sqrt(Few * (sums.Devices - Few) * variance);
        return new(Math.Min(bound, Math.Min(Few * (double)sums.Plan.MaxExamples, largest)));
    }

    /// <summary>Knows only that each device has an example.</summary>
    public static Disclosure OfTotal(double examples, int devices) =>
        new(examples - Math.Max(0, devices - Few));

    /// <summary>Scales integer counts to a higher total. The examples that are added cannot be told from the others.</summary>
    public static double[] Spread(double[] counts, double total)
    {
        var factor = total / Math.Max(1, counts.Sum());
        var spread = new double[counts.Length];
        double below = 0;
        foreach (var (i, count) in counts.Index())
        {
            spread[i] = Math.Round(factor * (below + count)) - Math.Round(factor * below);
            below += count;
        }
        return spread;
    }

    /// <param name="devices">The number of devices that are known to have contributed.</param>
    public bool Allows(double count, double devices = 0) =>
        devices >= MinDevices || count > MaxOfFew;

    /// <summary>
    /// Returns counts that add up to all examples, with 0 for those that may not be shown. If their sum may not be shown either, it is spread
    /// over the others, because a reader could subtract those from the total.
    /// </summary>
    public double[] Suppress(double[] counts, double[] devices)
    {
        double[] shown =
        [
            .. counts.Zip(devices, (count, known) => Allows(count, known) ? count : 0),
        ];
        return Allows(counts.Sum() - shown.Sum()) ? shown : Spread(shown, counts.Sum());
    }
}
