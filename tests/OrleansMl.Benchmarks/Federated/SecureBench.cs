using System.Diagnostics;
using System.Globalization;
using OrleansMl.Updates.Noise;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Measures secure aggregation: exactness with dropouts at every step, unmasking time, upload size and per-device scaling.</summary>
internal static class SecureBench
{
    private const int Elements = 100_000;
    private const int MinDevices = 20;
    private const double Vanishing = 0.1;

    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (few, many, elements) = (
            options.Scaled(100, MinDevices),
            options.Scaled(1_000, MinDevices),
            options.Scaled(Elements)
        );
        var hundred = Enumerable
            .Range(0, options.Rounds + 1)
            .Select(_ => SecureMeasurement.Run(few, elements, Vanishing, cancellationToken))
            .Skip(1)
            .ToArray();
        var thousand = SecureMeasurement.Run(many, elements, Vanishing, cancellationToken);
        List<BenchRow> rows =
        [
            BenchRow.Below(
                $"{few} devices × {elements:N0} parameters, 10 % vanish at each step: unmask",
                "s",
                [.. hundred.Select(round => round.UnmaskSeconds)],
                1
            ),
            BenchRow.Below(
                $"{few} devices × {elements:N0} parameters: all that a device sends / a plain update",
                "×",
                [.. hundred.Select(round => round.UploadRatio)],
                1.05
            ),
            new(
                $"{many:N0} devices × {elements:N0} parameters, 10 % vanish at each step: updates summed",
                "updates",
                thousand.Updates,
                null,
                null,
                "exactly their quantized sum",
                thousand.Exact && hundred.All(round => round.Exact)
            )
            {
                Rounds = 1,
                Note = string.Create(
                    CultureInfo.InvariantCulture,
                    $"unmasked in {thousand.UnmaskSeconds:0.00} s on one thread"
                ),
            },
        ];
        rows.Add(Noise(options));
        rows.AddRange(Growth(options, cancellationToken));
        return Task.FromResult(new BenchReport(BenchReport.DescribeMachine(), rows));
    }

    private static BenchRow Noise(BenchOptions options)
    {
        var sums = new long[options.Scaled(1_000_000)];
        var times = new double[options.Rounds + 1];
        for (var i = 0; i < times.Length; i++)
        {
            var began = Stopwatch.GetTimestamp();
            new DiscreteGaussian().Add(sums, 1e9);
            times[i] = Stopwatch.GetElapsedTime(began).TotalSeconds;
        }
        return BenchRow.Below(
            $"exact discrete Gaussian noise for {sums.Length:N0} parameters, one thread",
            "s",
            times[1..],
            2
        );
    }

    /// <summary>
    /// Checks that server CPU time per device grows like the neighbor count, with ln n. A logarithmic fit through the two smallest rounds
    /// bounds the larger ones; polynomial growth exceeds it.
    /// </summary>
    private static IEnumerable<BenchRow> Growth(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var elements = options.Scaled(10_000);
        int[] sizes = options.IsSmokeTest
            ? [MinDevices, MinDevices + 1, MinDevices + 2]
            : [100, 300, 1_000, 3_000];
        var measured = new List<double>();
        foreach (var devices in sizes)
        {
            // Repeat small rounds, whose duration is close to the clock's resolution.
            var times = Enumerable
                .Range(0, options.Scaled(Math.Max(2, 3_000 / devices)))
                .Select(_ =>
                    SecureMeasurement
                        .Run(devices, elements, Vanishing, cancellationToken)
                        .ServerSeconds
                    * 1_000
                    / devices
                )
                .ToArray();
            var milliseconds = times.Average();
            var most =
                measured.Count < 2
                    ? (double?)null
                    : measured[0]
                        + (measured[1] - measured[0])
                            * Math.Log((double)devices / sizes[0])
                            / Math.Log((double)sizes[1] / sizes[0]);
            measured.Add(milliseconds);
            yield return new(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{devices:N0} devices × {elements:N0} parameters: the server's processor time a device"
                ),
                "ms",
                milliseconds,
                null,
                null,
                most is { } line
                    ? string.Create(CultureInfo.InvariantCulture, $"≤ {line:0.##}: as ln n")
                    : "",
                most is null || milliseconds <= most
            )
            {
                OursSpread = [times.Min(), times.Max()],
                Rounds = times.Length,
                Note = string.Create(
                    CultureInfo.InvariantCulture,
                    $"{new SecureGroup { Name = "bench", Size = devices }.Limits(devices).Degree} neighbours"
                ),
            };
        }
    }
}
