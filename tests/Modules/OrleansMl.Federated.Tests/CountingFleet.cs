using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests;

/// <summary>Sums the measurements of devices, with the rounding of a masked round.</summary>
internal static class CountingFleet
{
    public static FederatedSpec Job(string sections) =>
        FederatedPlanner.FindNoise(
            FederatedDocument.Parse($"name: phones\n{sections}").Resolve(null, null, "")
        );

    /// <param name="devices">Each device's rows, whose values are in the order of the job's columns.</param>
    /// <param name="areOld">Whether the devices ignore the plan's indicators.</param>
    public static (FederatedStatistics Statistics, IReadOnlyList<string> Notes) Count(
        FederatedSpec spec,
        IEnumerable<object?[][]> devices,
        bool areOld = false,
        Random? random = null
    )
    {
        var plan = MeasurementPlans.ForStatistics(spec);
        var names = spec.Statistics!.Columns.Select(column => column.Name).ToList();
        var places = plan.Columns!.Select(column => names.IndexOf(column.Name)).ToList();
        var sums = Sum(areOld ? plan with { Indicators = 0 } : plan, devices, (own, row) =>
            own.AddValues(places.ConvertAll(row.ElementAtOrDefault))
        );

        var noise =
            (FederatedPlanner.ForStatistics(spec).Privacy?.Noise ?? 0)
            * MeasurementLayout.MaxNorm(plan);
        for (var i = 0; noise > 0 && i < plan.Length; i++)
            sums.Values[i] += noise * Normal(random!);
        return MeasuredStatistics.Compute(sums with { Plan = plan, Noise = noise });
    }

    public static MeasuredSums Sum<T>(
        DeviceMeasurement plan,
        IEnumerable<T[]> devices,
        Action<MeasurementSums, T> add
    )
    {
        var step = Math.ScaleB(1, -RingQuantizer.Of(MeasurementPlans.RingOf(plan, null)).ScaleBits);
        var totals = new double[plan.Length];
        var count = 0;
        foreach (var rows in devices)
        {
            var sums = new MeasurementSums(plan, rows.Length);
            foreach (var index in sums.Chosen)
                add(sums, rows[index]);
            foreach (var (i, value) in sums.ToValues().Index())
                totals[i] += step * Math.Round(value / step);
            count++;
        }
        return new(plan, totals, count, Noise: 0) { Resolution = step };
    }

    public static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * double.CosPi(2 * random.NextDouble());
}
