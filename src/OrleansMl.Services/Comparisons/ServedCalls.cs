using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Comparisons;

/// <summary>Measures the latency of a served version.</summary>
public sealed class ServedCalls(
    IGrainFactory grains,
    ScoringCalls calls,
    ILocalArtifacts artifacts,
    TimeProvider time
)
{
    private const int Calls = 300;
    private const int FirstCalls = 30;

    private readonly ScoringCalls _calls = calls.WithoutMonitoring();

    /// <summary>Measures the p99 latency of single-row requests, in milliseconds.</summary>
    /// <exception cref="InvalidInputException">The version has no rows to use as sample inputs.</exception>
    public async Task<double> MeasureAsync(
        ModelVersionId model,
        CancellationToken cancellationToken
    )
    {
        var version = await grains
            .GetGrain<IModelGrain>(model.Name)
            .GetVersionAsync(model.Version, cancellationToken);
        if (version?.Golden is not { } golden)
            throw new InvalidInputException(
                $"latency_p99_ms: {model} has no sample rows for measuring latency. Only models trained in this cluster have sample rows."
            );
        using var file = await artifacts.AcquireAsync(golden, cancellationToken);
        var sample = GoldenSample.Parse(await File.ReadAllBytesAsync(file.Path, cancellationToken));
        var row = sample.Inputs.Select(input => TensorRows.Take(input, [0])).ToList();
        var taken = new List<double>();
        for (var i = -FirstCalls; i < Calls; i++)
        {
            var began = time.GetTimestamp();
            await _calls.CallAsync(model, row, cancellationToken);
            if (i >= 0)
                taken.Add(time.GetElapsedTime(began).TotalMilliseconds);
        }
        return OrderStatistics.Quantile(taken, 0.99);
    }
}
