using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Packaging;

/// <summary>Finds the files of a job's start version, and plans with them.</summary>
internal sealed class PackageStarts(
    IGrainFactory grains,
    TrainingStarts starts,
    TrainingEncoders encoders
)
{
    /// <summary>Plans a job's model, and also returns what a worker needs to do the same.</summary>
    /// <exception cref="InvalidInputException">Devices cannot train the version.</exception>
    public async Task<(
        TrainingStart Start,
        IReadOnlyList<PinnedEncoder> Encoders,
        PackagePlan Plan
    )> PlanAsync(PackageRequest request, CancellationToken cancellationToken)
    {
        var version = await FindAsync(request.Start!.Value, cancellationToken);
        if (version.Lineage.QuantizedFrom is { } original)
            throw new InvalidInputException(
                $"{version.Id} is quantized and cannot be trained. Start from its original, {original}."
            );

        var pinned = await encoders.PinContainedAsync(version, cancellationToken);
        var (start, plan) = await encoders.UseAsync(
            pinned,
            files =>
                starts.FindAsync(
                    $"{request.Start}",
                    model =>
                        PackagePlanner.Plan(
                            model,
                            files,
                            ModelTuning.FromJson(request.Tuning),
                            request.Seed
                        ),
                    cancellationToken
                ),
            cancellationToken
        );

        if (
            request.Newton is { } variant
            && FindNewtonObstacle(plan.Model, variant) is { } obstacle
        )
            throw new InvalidInputException(
                $"strategy.type: {Newton.Type} cannot train {version.Id}, because {obstacle}. Start the job from its features, or choose another strategy."
            );
        return (start, pinned, plan);
    }

    /// <summary>Returns whether a version was trained for a single step, only to define a model.</summary>
    public static bool IsUntrained(ModelVersionSnapshot version) =>
        version.Lineage is { Run: not null, Parent: null }
        && TrainedVersion.Of(version).Config?.Trainer.MaxSteps == 1;

    /// <summary>Returns a version's record.</summary>
    public async Task<ModelVersionSnapshot> FindAsync(
        ModelVersionId id,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IModelGrain>(id.Name).GetVersionAsync(id.Version, cancellationToken)
        ?? throw new NotFoundException($"Model version {id} was not found.");

    private static string? FindNewtonObstacle(ModelPlan plan, NewtonVariant variant) =>
        AdditiveModels.FindObstacle(plan)
        ?? new NewtonLayout(AdditiveModels.Plan(plan), variant).FindExcess();
}
