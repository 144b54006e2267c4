using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Reports;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;
using OrleansMl.Storage.Operations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Measures a device's training step, the SDKs' sizes, and the database's cost of a million devices, a cohort and a round's updates.</summary>
internal static class DevicesBench
{
    private const int Devices = 1_000_000;
    private const int Rare = 5_000;
    private const int Batch = 10_000;
    private const int Cohort = 1_000;
    private const int Updates = 100;
    private const int UpdateBytes = 31_400;

    /// <summary>Runs all parts, or the one that <c>--only</c> selects.</summary>
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) =>
        ReportsBench.RunPartsAsync(
            new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
            {
                ["bert"] = LocalStepPart.Bert.RunAsync,
                ["cnn"] = LocalStepPart.Cnn.RunAsync,
                ["registry"] = (_, _, _) => MeasureDatabasesAsync(options, cancellationToken),
                ["sizes"] = SdkSizesPart.RunAsync,
            },
            options,
            cancellationToken
        );

    private static async Task<IReadOnlyList<BenchRow>> MeasureDatabasesAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var rows = new List<BenchRow>();
        foreach (var provider in Enum.GetValues<DatabaseProvider>())
        {
            await using var database = await BenchDatabase.StartAsync(provider, cancellationToken);
            rows.AddRange(await MeasureAsync(database, provider, options, cancellationToken));
        }
        return rows;
    }

    private static async Task<IReadOnlyList<BenchRow>> MeasureAsync(
        BenchDatabase database,
        DatabaseProvider provider,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (devices, eligible, cohort) = (
            options.Scaled(Devices),
            options.Scaled(Rare),
            options.Scaled(Cohort)
        );
        var registry = database.Services.GetRequiredService<IDeviceRegistry>();
        var empty = await database.BytesAsync(cancellationToken);
        var started = Stopwatch.GetTimestamp();
        await RegisterAsync(registry, devices - eligible, eligible, cancellationToken);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        var bytes = await database.BytesAsync(cancellationToken) - empty;

        var draws = new CohortDraws(registry, ProjectTable.Empty);
        var all = new List<double>();
        var few = new List<double>();
        var round = new List<double>();
        for (var i = 0; i <= options.Rounds; i++)
        {
            all.Add(await DrawAsync(draws, cohort, "android", i, cancellationToken));
            few.Add(await DrawAsync(draws, cohort, "watch", i, cancellationToken));
            round.Add(await WriteAsync(database, i, cancellationToken));
        }
        // The first call of each kind is cold.
        return
        [
            BenchRow.Below(
                $"{provider}: a device among {devices:N0}",
                "bytes",
                [(double)bytes / devices],
                200,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"registered in {seconds:0} s, {Batch:N0} at a time"
                )
            ),
            BenchRow.Below($"{provider}: draw {cohort:N0} of them", "ms", all[1..], 100),
            BenchRow.Below(
                $"{provider}: draw {cohort:N0} where {eligible:N0} are eligible",
                "ms",
                few[1..],
                2_000,
                "reads all devices"
            ),
            BenchRow.Below(
                $"{provider}: write {Updates} updates of {UpdateBytes:N0} bytes that come at once",
                "ms",
                round[1..],
                100,
                "durable, in the ledger"
            ),
        ];
    }

    /// <summary>Registers them all; the last ones have a label of their own.</summary>
    private static async Task RegisterAsync(
        IDeviceRegistry registry,
        int ordinary,
        int rare,
        CancellationToken cancellationToken
    )
    {
        var random = new SplitMix64(1);
        var common = new Dictionary<string, string> { ["platform"] = "android" };
        for (var i = 0; i < ordinary; i += Batch)
            await registry.RegisterManyAsync(
                Secrets(ref random, Math.Min(Batch, ordinary - i)),
                common,
                cancellationToken
            );
        await registry.RegisterManyAsync(
            Secrets(ref random, rare),
            new Dictionary<string, string> { ["platform"] = "watch" },
            cancellationToken
        );
    }

    private static ReadOnlyMemory<byte>[] Secrets(ref SplitMix64 random, int count)
    {
        var secrets = new ReadOnlyMemory<byte>[count];
        for (var i = 0; i < count; i++)
            secrets[i] = (byte[])
                [.. BitConverter.GetBytes(random.Next()), .. BitConverter.GetBytes(random.Next())];
        return secrets;
    }

    private static async Task<double> DrawAsync(
        CohortDraws draws,
        int size,
        string platform,
        int number,
        CancellationToken cancellationToken
    )
    {
        var job = FederatedSubmission
            .Read(
                $"name: bench\nmodel: {{ start: start }}\nstop: {{ rounds: 1 }}\ncohort: {{ selection: sample, overprovision: 1, size: {size}, labels: {{ platform: [{platform}] }} }}"
            )
            .Resolve(null, null, "");

        var started = Stopwatch.GetTimestamp();
        var drawn = (
            await draws.DrawAsync(
                job,
                new byte[CohortLottery.KeyBytes],
                number,
                [],
                served: default,
                group: null,
                cancellationToken
            )
        ).Members!;
        var elapsed = Stopwatch.GetElapsedTime(started);
        return drawn.Count == size
            ? elapsed.TotalMilliseconds
            : throw new InvalidOperationException(
                $"{drawn.Count} devices were drawn, expected {size}."
            );
    }

    private static async Task<double> WriteAsync(
        BenchDatabase database,
        int round,
        CancellationToken cancellationToken
    )
    {
        var ledger = database.Services.GetRequiredService<IUpdateLedger>();
        await ledger.OpenAsync("bench", round, leaves: 1, cancellationToken);
        var data = new byte[UpdateBytes];
        data[0] = (byte)round;
        var update = new UpdateEntry
        {
            Job = "bench",
            BaseRound = round,
            Device = 1,
            Round = round,
            Leaf = 0,
            Content = ArtifactId.Of(data),
            Bytes = data.Length,
            Inline = data,
            Facts = new UpdateMetadata { Examples = 600 },
        };
        var started = Stopwatch.GetTimestamp();
        await Task.WhenAll(
            Enumerable
                .Range(1, Updates)
                .Select(device =>
                    ledger.AddAsync(
                        update with
                        {
                            Device = device,
                        },
                        alone: false,
                        cancellationToken
                    )
                )
        );
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }
}
