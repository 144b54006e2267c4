using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Grains.Training;

// One charge pays for one chain of checkpoints and one result. Attempts resume from the newest checkpoint and stale ones cannot write,
// so the steps that a crash loses were never revealed.
internal sealed partial class TrainingRunGrain
{
    protected override Task AuthorizeResumeAsync(CancellationToken cancellationToken) =>
        Spec.Privacy is not null && State.Weights is not null
            ? throw new ConflictException(
                $"Run '{Id}' cannot be resumed: it has already published its weights. Further training would break its differential privacy guarantee. Submit a new run."
            )
            : Task.CompletedTask;

    private BudgetCharge CreateCharge(TrainingRunSpec spec)
    {
        var guarantee =
            spec.Privacy
            ?? throw new InvalidInputException(
                $"run '{Id}': a private dataset requires differential privacy; add 'privacy' to the configuration."
            );
        return new BudgetCharge
        {
            Run = Id,
            Version = spec.Dataset.Version,
            Epsilon = guarantee.Epsilon,
            Delta = guarantee.Delta,
            By = spec.SubmittedBy,
        };
    }

    private Task<DatasetManifest?> GetDatasetAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    ) =>
        spec.DatasetPolicy is null
            ? Dataset(spec).GetVersionAsync(spec.Dataset.Version, cancellationToken)
            : Dataset(spec).GetChargedVersionAsync(spec.Dataset.Version, Id, cancellationToken);
}
