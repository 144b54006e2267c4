using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>
/// Compares this release with release 0.2.0. Both silos run at once and take turns, because a shared machine's speed drifts by more
/// between two benchmark runs than the releases differ.
/// </summary>
internal static class ReleasePart
{
    private const int RoundDevices = 100;
    private const int RoundsPerTurn = 10;
    private const int WaitingDevices = 10_000;

    /// <summary>A round takes milliseconds, so it can afford more turns than a training run.</summary>
    private const int RoundTurnsPerRun = 8;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.Baseline is null)
            return
            [
                BenchRow.Skipped(
                    "release",
                    "name an installation of release 0.2.0 with --baseline"
                ),
            ];

        await using var ours = await StartAsync(
            options.Installed ?? ".",
            BenchSilo.NoAutomaticReports
        );
        await using var baseline = await StartAsync(options.Baseline);
        using var ourSide = new Side(ours, options, cancellationToken);
        using var baselineSide = new Side(baseline, options, cancellationToken);
        await ourSide.PrepareAsync();
        await baselineSide.PrepareAsync();

        return
        [
            await CompareAsync(
                $"a round of {options.Scaled(RoundDevices)} devices",
                "ms",
                options.Rounds * RoundTurnsPerRun,
                static (side, turn) => side.TimeRoundsAsync(turn, RoundsPerTurn)
            ),
            await CompareAsync(
                "a run's time outside training",
                "s",
                options.Rounds,
                static (side, turn) => side.TimeRunAsync(turn)
            ),
            await CompareAsync(
                $"a silo's memory with {options.Scaled(WaitingDevices):N0} waiting devices",
                "MiB",
                turns: 1,
                static (side, _) => side.MeasureMemoryAsync()
            ),
        ];

        Task<BenchSilo> StartAsync(string folder, params string[] arguments) =>
            BenchSilo.StartProgramAsync(
                [Installation.In(folder).Silo, .. RoundsBench.SiloArguments, .. arguments],
                keptFolder: null,
                cancellationToken
            );

        async Task<BenchRow> CompareAsync(
            string name,
            string unit,
            int turns,
            Func<Side, int, Task<double>> measure
        )
        {
            List<double> ourValues = [];
            List<double> baselineValues = [];
            for (var turn = 1; turn <= turns; turn++)
            {
                ourValues.Add(await measure(ourSide, turn));
                baselineValues.Add(await measure(baselineSide, turn));
            }
            return BenchRow.Against(name, unit, ourValues, baselineValues, largerIsBetter: false);
        }
    }

    /// <summary>One release's silo, with its client and its devices.</summary>
    private sealed class Side(
        BenchSilo silo,
        BenchOptions options,
        CancellationToken cancellationToken
    ) : IDisposable
    {
        private readonly OrleansMlClient _client = new(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        private readonly BenchDevices _devices = new(silo.Url);

        public async Task PrepareAsync()
        {
            await RunBench.ImportFashionAsync(_client, options, cancellationToken);
            await RoundsBench.TrainStartAsync(_client, silo.Folder, cancellationToken);
            await TimeRoundsAsync(turn: 0, options.Scaled(RoundsBench.WarmUps));
        }

        public async Task<double> TimeRoundsAsync(int turn, int rounds)
        {
            var size = options.Scaled(RoundDevices);
            await _devices.GrowAsync(size, cancellationToken);

            using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var work = _devices.Work(size, done.Token);
            var records = await RoundsBench.RunJobAsync(
                _client,
                $"turn-{turn}",
                size,
                rounds,
                cancellationToken
            );
            await done.CancelAsync();
            await work;

            return BenchRow.Median(RoundsBench.MillisecondsOf(records));
        }

        public async Task<double> TimeRunAsync(int turn)
        {
            var run = await RunBench.RunOnceAsync(
                _client,
                "epochs: 1, max_steps: 50",
                turn,
                cancellationToken
            );
            return (run.EndedAt!.Value - run.SubmittedAt).TotalSeconds - run.TrainingSeconds;
        }

        /// <summary>Returns the total, because the growth depends on how much unused memory the garbage collector held before.</summary>
        public async Task<double> MeasureMemoryAsync()
        {
            var size = options.Scaled(WaitingDevices);
            await _devices.GrowAsync(size, cancellationToken);

            var (_, bytes) = await RoundsBench.MeasureWaitingAsync(
                silo,
                _devices,
                options,
                cancellationToken
            );
            return bytes / 1024d / 1024;
        }

        public void Dispose()
        {
            _devices.Dispose();
            _client.Dispose();
        }
    }
}
