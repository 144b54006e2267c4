using OrleansMl.Client.Typed;

namespace OrleansMl.Benchmarks.Serving;

[Alias("bench.typed")]
internal interface ITypedBenchGrain : IGrainWithIntegerKey
{
    /// <summary>Predicts rows one by one, and returns the sum of their probabilities.</summary>
    [Alias("predict")]
    Task<double> PredictAsync(string model, int count);
}

internal sealed class TypedBenchGrain(OrleansMlContext ml) : Grain, ITypedBenchGrain
{
    public async Task<double> PredictAsync(string model, int count)
    {
        var predictor = ml.Predictor(model, (TypedBench.Parcel parcel) => parcel.Label);
        var sum = 0.0;
        for (var i = 0; i < count; i++)
            sum += (
                await predictor.PredictAsync(TypedBench.Parcels[i % TypedBench.Parcels.Length])
            ).Probabilities[1];
        return sum;
    }
}
