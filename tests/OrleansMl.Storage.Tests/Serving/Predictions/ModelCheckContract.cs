using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving;
using OrleansMl.Storage.Serving.Predictions;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

/// <summary>
/// Compares the store with <see cref="ModelRow"/>s under seeded operations, while commits fail. In each round, three silos write at once,
/// and two of them send each prediction and report. The first rounds are an open upgrade, and the later ones include its migration.
/// </summary>
public abstract class ModelCheckContract(DatabaseProvider provider, PostgresServer postgres)
    : PredictionStoreTest(provider, postgres),
        IClusterUpgrade
{
    private const int Rounds = 14;
    private const int UpgradeRounds = 4;
    private const int Wait = 6;

    private readonly List<ModelRow> _model = [];
    private readonly Dictionary<(string, long), double> _dataset = [];
    private Random _random = null!;
    private int _round;
    private int _failures;

    Task<bool> IClusterUpgrade.IsOpenAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_round < UpgradeRounds);

    Task IClusterUpgrade.FinishAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_store_agrees_with_its_model(int seed)
    {
        _random = new(seed);
        await FailingCommits.StartAsync(Get<Database>(), Token);
        await using var second = Db.Build();
        await using var third = Db.Build();
        SqlQualityStore[] silos =
        [
            .. new[]
            {
                Get<Database>(),
                second.GetRequiredService<Database>(),
                third.GetRequiredService<Database>(),
            }.Select(database => new SqlQualityStore(database, this, TimeProvider.System)),
        ];
        var migration = new PredictionMigration(Get<Database>());

        for (_round = 0; _round < Rounds; _round++)
        {
            var moving =
                _round < UpgradeRounds + 2
                    ? Task.CompletedTask
                    : RepeatAsync(() => migration.MoveSomeAsync(Token));
            var reporting = ReportAsync(silos);
            await Task.WhenAll(PredictAsync(silos), reporting, moving, RunCycleAsync(limit: 40));
            await (_round % 3 == 2 ? EraseAsync() : SettleAsync());
            if (_round % 2 == 1)
                await CompareAsync();
        }

        Assert.NotEqual(0, _failures);
        Assert.Equal(0, await CountRowsAsync(EarlierRows.Table));
        await RepeatAsync(() => Rows.ForgetUnreportedAsync(Model, DateTimeOffset.MaxValue, Token));
        await RepeatAsync(() =>
            Quality.ForgetAsync(Model, DateTimeOffset.MaxValue, int.MaxValue, 0, Token)
        );
        foreach (var table in new[] { "oml_block", "oml_outcome_block", "oml_block_index" })
            Assert.Equal(0, await CountRowsAsync(table));
    }

    private Task PredictAsync(SqlQualityStore[] silos)
    {
        List<Task> writes = [];
        foreach (var silo in Enumerable.Range(0, silos.Length))
        {
            List<LoggedPrediction> rows = [];
            for (var calls = _random.Next(1, 20); calls > 0; calls--)
            {
                var id = new PredictionId(
                    1,
                    0,
                    (_round * 1_000) + _random.Next(1_000),
                    (ulong)_random.NextInt64()
                );
                rows.AddRange(
                    Enumerable
                        .Range(0, _random.Next(12) == 0 ? _random.Next(150) : 1)
                        .Select(row => new LoggedPrediction(
                            $"{id}",
                            row,
                            1,
                            "",
                            DateTimeOffset.FromUnixTimeMilliseconds(id.Milliseconds),
                            new() { Number = _random.NextDouble() }
                        )
                        {
                            Inputs = $"{id}/{row}",
                            Key = _random.Next(3) == 0 ? null : $"key-{id}/{row}",
                        })
                );
            }

            _model.AddRange(rows.Select(row => new ModelRow(row)));
            writes.AddRange(
                TwoOf(silos, silo)
                    .Select(store => RepeatAsync(() => store.AddAsync(Model, Seconds, rows, Token)))
            );
        }

        return Task.WhenAll(writes);
    }

    private Task ReportAsync(SqlQualityStore[] silos)
    {
        List<Task> writes = [];
        foreach (
            var (silo, rows) in _model.Where(_ => _random.Next(7) == 0).ToList().Chunk(25).Index()
        )
        {
            var outcomes = Array.ConvertAll(rows, row =>
                OutcomeOf(
                    row.Prediction.Id,
                    row.Prediction.Row,
                    _random.Next(9) == 0 ? null : _random.Next(1, 4)
                ) with
                {
                    Key = _random.Next(2) == 0 ? row.Prediction.Key : null,
                    IsCorrection = _random.Next(2) == 0,
                    KnownAt = At(_round),
                }
            );
            writes.Add(
                SendAsync(
                    TwoOf(silos, silo),
                    outcomes,
                    [
                        .. rows.Zip(outcomes, (row, outcome) =>
                            row.Report(outcome.Actual, outcome.IsCorrection)
                        ),
                    ]
                )
            );
        }

        return Task.WhenAll(writes);
    }

    private async Task SendAsync(
        SqlQualityStore[] stores,
        GroundTruthOutcome[] outcomes,
        JoinStatus[] expected
    )
    {
        var results = await Task.WhenAll(
            stores.Select(store => RepeatAsync(() => store.JoinAsync(Context, outcomes, Token)))
        );

        // One of the two is first, and the other finds each outcome repeated.
        Assert.Contains(results, statuses => statuses.SequenceEqual(expected));
        Assert.Contains(results, statuses =>
            statuses.All(status => status is JoinStatus.Repeated or JoinStatus.Unknown)
        );
    }

    private async Task RunCycleAsync(int limit)
    {
        var rows = await RepeatAsync(() =>
            Rows.ClaimAsync(Model, DateTimeOffset.MaxValue, DateTimeOffset.MaxValue, limit, Token)
        );
        foreach (var row in rows)
        {
            Assert.Equal($"{row.Prediction.Id}/{row.Prediction.Row}", row.Prediction.Inputs);
            Assert.True(row.IsRepeated || !_dataset.ContainsKey(row.Identity));
            if (row.Truth?.AsNumber() is { } label)
                _dataset[row.Identity] = label;
            else
                _dataset.Remove(row.Identity);
        }

        // Every third cycle dies before it completes its rows.
        if (limit == int.MaxValue || _round % 3 != 0)
            await RepeatAsync(() => Rows.CompleteAsync(Model, rows, Token));
    }

    private async Task SettleAsync()
    {
        await RepeatAsync(() => ApplyDefaultsAsync(_round - Wait, Wait));
        foreach (
            var row in _model.Where(row => row.IsOpen && row.Prediction.At < At(_round - Wait))
        )
            row.ApplyDefault();
    }

    private async Task EraseAsync()
    {
        var erased = _model.FindAll(_ => _random.Next(25) == 0);
        await RepeatAsync(() =>
            Get<IDatabaseSearch>()
                .DeletePredictionsAsync(
                    Model,
                    erased.ConvertAll(row => new StoredPrediction(
                        row.Identity.Id,
                        row.Identity.Row,
                        default,
                        null,
                        false
                    )),
                    Token
                )
        );
        erased.ForEach(row => row.IsDeleted = true);
    }

    private async Task CompareAsync()
    {
        await RunCycleAsync(int.MaxValue);
        var live = _model.FindAll(row => !row.IsDeleted);
        Assert.Equal(
            live.Select(row => row.Label),
            live.Select(row =>
                _dataset.TryGetValue(row.Identity, out var label) ? label : (double?)null
            )
        );

        List<string?> stored = [];
        await Get<IDatabaseSearch>()
            .ReadPredictionsAsync(Model, row => stored.Add(row.Inputs), Token);
        Assert.Equal(live.Select(row => row.Prediction.Inputs).Order(), stored.Order());

        var keyed = _model.FindAll(row => row.Prediction.Key is not null);
        var matches = await Rows.FindByKeyAsync(
            Model,
            keyed.ConvertAll(row => new KeyedReport(row.Prediction.Key!, null, null, 1, false)),
            Token
        );
        Assert.Equal(
            keyed.Select(row =>
                row.IsDeleted ? null : new KeyMatch(row.Identity.Id, row.Identity.Row, false)
            ),
            matches
        );

        var range = new PredictionRange(At(_round / 2.5), At(_round - 0.5)) { IsOpen = true };
        Assert.Equal(
            live.Count(row => row.IsOpen && range.Contains(row.Prediction.At)),
            await Rows.CountAsync(Model, range, 100_000, Token)
        );
        Assert.Equal(0, await Rows.CountAsync(Model, PredictionRange.All, 1, Token));

        var labeled = _model.FindAll(row => row.Label is not null);
        var sums = Assert
            .Single(await Quality.ReadByPredictionAsync(Model, 0, Seconds, Token))
            .Tally;
        Assert.Equal(
            (_model.Count, labeled.Count),
            (OutcomeSums.CountPredictions(sums), sums.Rows)
        );
        Assert.Equal(
            labeled.Sum(row => Math.Abs(row.Label!.Value - row.Prediction.Value.Number!.Value)),
            sums["mae"].Numerator,
            1e-6
        );
    }

    private static SqlQualityStore[] TwoOf(SqlQualityStore[] silos, int first) =>
        [silos[first % silos.Length], silos[(first + 1) % silos.Length]];

    private Task<T> RepeatAsync<T>(Func<Task<T>> operation) =>
        FailingCommits.RepeatAsync(operation, () => Interlocked.Increment(ref _failures));

    private Task<bool> RepeatAsync(Func<Task> operation) =>
        RepeatAsync(async () =>
        {
            await operation();
            return true;
        });
}
