using Orleans.Concurrency;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Training;

/// <summary>Stateless entry point through which Orleans clients submit and validate training configurations.</summary>
[GrainType("training")]
[StatelessWorker]
[Reentrant]
internal sealed class TrainingGrain(RunSubmission runs) : Grain, ITrainingGrain
{
    public async Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        CancellationToken cancellationToken
    )
    {
        var run = await runs.SubmitAsync(
            yaml,
            this.GetPrimaryKeyString(),
            ChangeNotes.CallerOr(""),
            priority: 0,
            reuse: false,
            ChangeNotes.RequireModel,
            cancellationToken
        );
        ChangeNotes.Add($"model {run.Spec.Model}, data {run.Spec.Dataset}");
        return run;
    }

    public Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken) =>
        runs.CheckAsync(yaml, ChangeNotes.RequireModel, cancellationToken);
}
