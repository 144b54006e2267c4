using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

internal sealed partial class ModelTrafficGrain
{
    public async Task<VersionComparison> CompareAsync(
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        using var turn = await EnterAsync();
        await SyncPolicyAsync(cancellationToken);
        await ReadQualityAsync(cancellationToken);
        var results = Analysis.DefaultResults();
        return await CompareAsync(results, baseline, candidate, confidence, cancellationToken);
    }

    public async Task<VersionComparison> CompareExperimentAsync(
        long experiment,
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        using var turn = await EnterAsync();
        await SyncPolicyAsync(cancellationToken);
        var results = Analysis.ResultsOf(experiment);
        return await CompareAsync(results, baseline, candidate, confidence, cancellationToken);
    }

    private async Task<VersionComparison> CompareAsync(
        ExperimentResults results,
        int? baseline,
        int? candidate,
        double confidence,
        CancellationToken cancellationToken
    )
    {
        if (!(confidence is >= 0.5 and <= 0.9999))
            throw new InvalidInputException(
                $"confidence: expected 0.5 to 0.9999, got {confidence}."
            );

        // Outcomes keep arriving after an experiment has ended.
        var outcomes = results.EndedAt is null
            ? _outcomes
            : await feedback.ReadAsync(Model, results.Experiment, cancellationToken);
        var quality = await qualities.ReadExperimentAsync(
            Model,
            results.Experiment,
            results.QualityMetric,
            cancellationToken
        );
        return Analysis.Compare(results, outcomes, quality, baseline, candidate, confidence);
    }
}
