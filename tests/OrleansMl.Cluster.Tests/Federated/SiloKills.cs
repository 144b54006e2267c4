using OrleansMl.Cluster.Tests.Operations;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>
/// Kills the silos in turn, one per stretch of rounds, after a seeded number of updates and delay. A kill may hit summation, aggregation or the
/// start of the next round.
/// </summary>
internal sealed class SiloKills : IDisturbance
{
    /// <summary>Rounds for each kill.</summary>
    public const int Stretch = 3;

    private const int MaxMilliseconds = 200;

    private readonly ClusterScript _script;
    private readonly IReadOnlyList<Kill> _kills;

    public SiloKills(ClusterScript script, IReadOnlyList<string> silos, int kills, int seed)
    {
        var random = new Random(seed);
        var turns = new List<string>();
        while (turns.Count < kills)
        {
            string[] turn = [.. silos];
            random.Shuffle(turn);
            turns.AddRange(turn);
        }
        _script = script;
        _kills =
        [
            .. turns
                .Take(kills)
                .Select(
                    (silo, i) =>
                        new Kill(
                            silo,
                            // Never in the last round: the job must outlive it.
                            (i * Stretch)
                                + 1
                                + random.Next(Stretch - 1),
                            random.Next(1, FederatedRun.Devices + 1),
                            TimeSpan.FromMilliseconds(random.Next(MaxMilliseconds))
                        )
                ),
        ];
    }

    /// <summary>Rounds that a job needs for all of them.</summary>
    public int Rounds => _kills.Count * Stretch;

    public async Task TrainingAsync(int round, int device, CancellationToken cancellationToken)
    {
        Acknowledged(round, 0);
        for (var i = 0; i < _kills.Count && _kills[i].Round <= round; i++)
        {
            // Rounds may be faster than a signal.
            if (_kills[i].Round < round)
                await _kills[i].Done.Task.WaitAsync(cancellationToken);
            // Only one silo is down at a time.
            if (i > 0)
                await _kills[i - 1].Back.Task.WaitAsync(cancellationToken);
        }
    }

    public void Acknowledged(int round, int updates)
    {
        foreach (var kill in _kills)
            if (round > kill.Round || (round == kill.Round && updates >= kill.Updates))
                kill.Due.TrySetResult();
    }

    /// <summary>Kills and restarts the silos during the run.</summary>
    public async Task RunAsync(FederatedRun run, ITestOutputHelper output)
    {
        foreach (var kill in _kills)
        {
            await run.WaitAsync(kill.Due.Task);
            await Task.Delay(
                kill.Delay,
                TimeProvider.System,
                TestContext.Current.CancellationToken
            );
            output.WriteLine(
                $"kill {kill.Silo} in round {kill.Round}, {kill.Delay.TotalMilliseconds} ms after update {kill.Updates}"
            );
            var process = _script.ProcessId(kill.Silo);
            await Processes.SignalAsync("KILL", process);
            await Processes.EndedAsync(process, TestContext.Current.CancellationToken);
            kill.Done.SetResult();
            await _script.RunAsync("scale", "3");
            kill.Back.SetResult();
        }
    }

    private sealed record Kill(string Silo, int Round, int Updates, TimeSpan Delay)
    {
        public TaskCompletionSource Due { get; } = New();

        public TaskCompletionSource Done { get; } = New();

        public TaskCompletionSource Back { get; } = New();

        private static TaskCompletionSource New() =>
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
