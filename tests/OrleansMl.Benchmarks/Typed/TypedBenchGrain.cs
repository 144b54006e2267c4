using OrleansMl.Client.Typed;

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
}

internal sealed class TypedBenchGrain(OrleansMlContext ml) : Grain, ITypedBenchGrain
{
    private readonly Stack<(string Id, bool Label)> _unreported = new();

    private IPredictor<TypedRow, bool> Predictor =>
        field ??= ml.Predictor(this.GetPrimaryKeyString(), (TypedRow row) => row.Label);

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
}
