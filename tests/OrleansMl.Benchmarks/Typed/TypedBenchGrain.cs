using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Benchmarks.Typed;

[Alias("bench.typed")]
internal interface ITypedBenchGrain : IGrainWithStringKey
{
    /// <summary>Predicts rows one by one, and returns how many predictions were right.</summary>
    [Alias("predict")]
    Task<int> PredictAsync(int count);

    /// <summary>Reports outcomes of the latest predictions, one per call, and returns how many were accepted.</summary>
    [Alias("report")]
    Task<int> ReportAsync(int count, int callers);

    /// <summary>Predicts rows with new keys, then reports their outcomes by key, and returns how many were accepted.</summary>
    [Alias("cases")]
    Task<int> RunCasesAsync(int count, int callers, int rowsPerCall);

    /// <summary>Predicts rows with new keys in batches, and remembers one key in so many.</summary>
    [Alias("open")]
    Task OpenCasesAsync(int count, int stride);

    /// <summary>Reports the outcomes of remembered keys in random order, one per call, and returns how many were accepted.</summary>
    [Alias("close")]
    Task<int> CloseCasesAsync(int count, int callers);
}

internal sealed class TypedBenchGrain(OrleansMlContext ml) : Grain, ITypedBenchGrain
{
    private const int OpenedPerCall = 2_000;

    private static readonly MixedRow[] Table = [.. MixedTable.Generate(10_000, seed: 2)];

    private readonly Stack<(string Id, bool Label)> _unreported = new();

    // A key is random, and so is the order of these.
    private readonly PriorityQueue<KeyedRow, Guid> _open = new();

    private IPredictor<TypedRow, bool> Predictor =>
        field ??= ml.Predictor(this.GetPrimaryKeyString(), (TypedRow row) => row.Label);

    private IPredictor<KeyedRow, bool> KeyedPredictor =>
        field ??= ml.Predictor(this.GetPrimaryKeyString(), (KeyedRow row) => row.Label);

    public async Task<int> PredictAsync(int count)
    {
        var right = 0;
        for (var i = 0; i < count; i++)
        {
            var row = TypedApp.Rows[i % TypedApp.Rows.Length];
            var prediction = await Predictor.PredictAsync(row);
            if (prediction.Value == row.Label)
                right++;
            if (prediction.Id is { } id)
                _unreported.Push((id, row.Label));
        }
        return right;
    }

    public async Task<int> ReportAsync(int count, int callers)
    {
        var accepted = 0;
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => CallAsync()));
        return accepted;

        async Task CallAsync()
        {
            while (count-- > 0)
            {
                var (id, label) = _unreported.Pop();
                if (await Predictor.ReportOutcomeAsync(id, label))
                    accepted++;
            }
        }
    }

    public async Task<int> RunCasesAsync(int count, int callers, int rowsPerCall)
    {
        List<KeyedRow[]> calls =
        [
            .. Enumerable
                .Range(0, count)
                .Select(i => new KeyedRow(Table[i % Table.Length]))
                .Chunk(rowsPerCall),
        ];
        var traffic = GrainFactory.GetGrain<IModelTrafficGrain>(this.GetPrimaryKeyString());
        var accepted = 0;
        await RunAllAsync(rows =>
            rows is [var row]
                ? KeyedPredictor.PredictAsync(row)
                : KeyedPredictor.PredictManyAsync(rows)
        );
        await RunAllAsync(async rows =>
        {
            var joined = rows is [var row]
                ? Convert.ToInt32(await KeyedPredictor.ReportOutcomeByKeyAsync(row.Case, row.Label))
                : (
                    await traffic.FeedbackAsync(
                        Array.ConvertAll(rows, ReportOf),
                        CancellationToken.None
                    )
                )
                    .Quality!
                    .Joined;
            accepted += joined;
        });
        return accepted;

        Task RunAllAsync(Func<KeyedRow[], Task> call)
        {
            var next = 0;
            return Task.WhenAll(
                Enumerable
                    .Range(0, callers)
                    .Select(async _ =>
                    {
                        while (next < calls.Count)
                            await call(calls[next++]);
                    })
            );
        }
    }

    public async Task OpenCasesAsync(int count, int stride)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(OpenedPerCall))
        {
            var rows = Array.ConvertAll(numbers, i => new KeyedRow(Table[i % Table.Length]));
            await KeyedPredictor.PredictManyAsync(rows);
            _open.EnqueueRange(
                rows.Where((_, i) => numbers[i] % stride == 0).Select(row => (row, row.Case))
            );
        }
    }

    public async Task<int> CloseCasesAsync(int count, int callers)
    {
        var accepted = 0;
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => CallAsync()));
        return accepted;

        async Task CallAsync()
        {
            while (count-- > 0)
            {
                var row = _open.Dequeue();
                if (await KeyedPredictor.ReportOutcomeByKeyAsync(row.Case, row.Label))
                    accepted++;
            }
        }
    }

    private static OutcomeReport ReportOf(KeyedRow row) =>
        new()
        {
            Id = $"{Guid.NewGuid():N}",
            Key = $"{row.Case}",
            Label = row.Label ? "true" : "false",
        };
}
