using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Measures round overhead with durable updates and HTTP devices that return a trivial model unchanged. Times run from one round's opening to
/// the next, according to the job's history.
/// </summary>
internal static class RoundsBench
{
    private const string Start = "trivial";
    private const double MostMilliseconds = 100;
    private const double Flatness = 1.2;

    // The first rounds compile the code of both sides, for half a minute: after 50 of them that was still half of the processor time.
    public const int WarmUps = 500;

    /// <summary>Turns off the limits per address, because all devices come from one.</summary>
    public static IReadOnlyList<string> SiloArguments { get; } =
    [
        "--OrleansMl:Federated:Devices:NetworkRequestsPerSecond=0",
        "--OrleansMl:Federated:Devices:CheckInsPerSecond=0",
    ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken,
            SiloArguments
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await TrainStartAsync(client, silo.Folder, cancellationToken);
        using var devices = new BenchDevices(silo.Url);
        var (small, large) = (options.Scaled(100, min: 2), options.Scaled(10_000));
        var few = await MeasureAsync(
            client,
            silo,
            devices,
            small,
            options.Scaled(options.Rounds * 10)
        );
        var many = await MeasureAsync(client, silo, devices, large, options.Rounds);
        var (before, after) = await MeasureWaitingAsync(silo, devices, options, cancellationToken);
        var waiting = (after - before) / 1024d / large;
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                Row(
                    $"a round of {small} connected devices",
                    "ms",
                    few.Milliseconds,
                    string.Create(CultureInfo.InvariantCulture, $"≤ {MostMilliseconds:0}"),
                    BenchRow.Median(few.Milliseconds) <= MostMilliseconds
                ),
                Row($"a round of {large:N0} devices", "ms", many.Milliseconds, "all counted", true),
                Row(
                    $"silo's processor time a device, of {large:N0} against {small}",
                    "µs",
                    [many.Processor],
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"≤ {Flatness:0.0} × {few.Processor:0}"
                    ),
                    many.Processor <= Flatness * few.Processor
                ),
                Row($"a device that waits for work, of {large:N0}", "KiB", [waiting], "told", true),
            ]
        );

        async Task<RoundFigures> MeasureAsync(
            OrleansMlClient operators,
            BenchSilo server,
            BenchDevices fleet,
            int size,
            int rounds
        )
        {
            await fleet.GrowAsync(size, cancellationToken);
            using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var work = fleet.Work(size, done.Token);
            await RunJobAsync(
                operators,
                $"warm-{size}",
                size,
                size > small ? 1 : options.Scaled(WarmUps),
                cancellationToken
            );
            var cpuBefore = server.ProcessorTime;
            var records = await RunJobAsync(
                operators,
                $"rounds-{size}",
                size,
                rounds,
                cancellationToken
            );
            var spent = server.ProcessorTime - cpuBefore;
            await done.CancelAsync();
            await work;
            var milliseconds = MillisecondsOf(records);
            await Console.Error.WriteLineAsync(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{size} devices: {BenchRow.Median(milliseconds):0.0} ms a round, of them {Median(records, r => r.SealedAt - r.OpenedAt):0.0} until the last update and {Median(records, r => r.EndedAt - r.SealedAt):0.0} for the new weights; {spent.TotalMicroseconds / size / rounds:0} µs CPU a device"
                ),
                CancellationToken.None
            );
            return new(milliseconds, spent.TotalMicroseconds / size / rounds);
        }
    }

    /// <summary>Returns the time from the opening of each round to that of the next.</summary>
    public static double[] MillisecondsOf(IReadOnlyList<RoundRecord> records) =>
        [
            .. records
                .Zip(records.Skip(1), (one, next) => next.OpenedAt - one.OpenedAt)
                .Append(records[^1].EndedAt - records[^1].OpenedAt)
                .Select(time => time.TotalMilliseconds),
        ];

    /// <summary>Returns the silo's resident bytes before and while all devices wait on open connections.</summary>
    public static async Task<(long Before, long Waiting)> MeasureWaitingAsync(
        BenchSilo silo,
        BenchDevices fleet,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var before = silo.ResidentBytes;
        var waiting = fleet.WaitAsync(done.Token);
        // By then all devices have connected, and no long poll has expired.
        await Task.Delay(
            TimeSpan.FromSeconds(25 * options.Scale),
            TimeProvider.System,
            cancellationToken
        );
        var after = silo.ResidentBytes;
        await done.CancelAsync();
        await waiting;
        return (before, after);
    }

    /// <summary>Jobs begin with a version that was trained: here a line through 20 points.</summary>
    public static async Task TrainStartAsync(
        OrleansMlClient client,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var points = Path.Combine(folder, "points.csv");
        await File.WriteAllLinesAsync(
            points,
            [
                "x,side",
                .. Enumerable.Range(0, 20).Select(i => $"{i}.5,{(i < 10 ? "left" : "right")}"),
            ],
            cancellationToken
        );
        await client.Datasets.ImportAsync(
            "line-sides",
            [points],
            cancellationToken: cancellationToken
        );
        var id = new TrainingRunId(Start);
        await client.Runs.SubmitAsync(
            $$"""
            name: {{Start}}
            model: {{Start}}
            dataset: line-sides
            input_features: [{ name: x, type: number }]
            output_features: [{ name: side, type: category }]
            combiner: { type: linear }
            trainer: { epochs: 1, max_steps: 1, batch_size: 4 }
            """,
            id,
            cancellationToken
        );
        await foreach (var update in client.Runs.WatchAsync(id, cancellationToken))
        {
            if (update.Run.Phase == TrainingRunPhase.Succeeded)
                return;
            if (update.Run.EndedAt is not null)
                throw new InvalidOperationException(
                    $"Run '{id}' ended {update.Run.Phase}: {update.Run.Error}"
                );
        }
    }

    /// <summary>Runs a job whose every round needs all of a number of devices.</summary>
    public static async Task<IReadOnlyList<RoundRecord>> RunJobAsync(
        OrleansMlClient client,
        string job,
        int size,
        int rounds,
        CancellationToken cancellationToken
    )
    {
        var at = await client.Federated.SubmitAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $$"""
                name: {{job}}
                model: { start: {{Start}}, register_as: {{job}} }
                cohort: { size: {{size}}, overprovision: 1, quorum: {{size}}, deadline_seconds: 300 }
                strategy: { type: fedavg }
                secure: { enabled: false }
                stop: { rounds: {{rounds}} }
                """
            ),
            cancellationToken
        );
        while (at.Phase is FederatedJobPhase.Preparing or FederatedJobPhase.Running)
            at = await client.Federated.WaitAsync(job, at.Revision, cancellationToken);
        var records = await client.Federated.GetRoundsAsync(
            job,
            limit: rounds,
            cancellationToken: cancellationToken
        );
        return
            at.Phase == FederatedJobPhase.Succeeded
            && records.Count == rounds
            && records.All(record => record.Accepted == size)
            ? records
            : throw new InvalidOperationException(
                $"{job}: {at.Phase} after {records.Count} of {rounds} rounds. {at.Error}"
            );
    }

    private static double Median(
        IReadOnlyList<RoundRecord> records,
        Func<RoundRecord, TimeSpan> part
    ) => BenchRow.Median([.. records.Select(record => part(record).TotalMilliseconds)]);

    private static BenchRow Row(
        string name,
        string unit,
        IReadOnlyList<double> values,
        string goal,
        bool met
    ) =>
        new(name, unit, BenchRow.Median(values), null, null, goal, met)
        {
            OursSpread = [values.Min(), values.Max()],
            Rounds = values.Count,
        };

    private sealed record RoundFigures(IReadOnlyList<double> Milliseconds, double Processor);
}
