using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Models;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Training;

/// <summary>Builds the catalog row of a training run.</summary>
internal static class RunCatalogRows
{
    private const int ErrorLength = 500;

    public static CatalogEntry Of(TrainingRunSnapshot run)
    {
        var (split, metrics) = SummaryMetrics.Of(run.Evaluations);
        return CatalogPublisher.Row(
            CatalogKinds.TrainingRun,
            run.Id.Value,
            run.Phase.ToString(),
            run.SubmittedAt,
            new TrainingRunSummary
            {
                Id = run.Id,
                Name = run.Spec.Name,
                Model = run.Spec.Model,
                Dataset = run.Spec.Dataset,
                Accelerator = run.Spec.Accelerator,
                Phase = run.Phase,
                Attempt = run.Attempt,
                Progress = run.Progress,
                SubmittedAt = run.SubmittedAt,
                StartedAt = run.StartedAt,
                EndedAt = run.EndedAt,
                TrainingSeconds = run.TrainingSeconds,
                Version = run.Version,
                Promoted = run.Promotion?.Promoted,
                Split = split,
                Metrics = metrics,
                Error = run.Error is { Length: > ErrorLength } error
                    ? error[..ErrorLength]
                    : run.Error,
                CancelRequested = run.CancelRequested,
            }
        );
    }
}
