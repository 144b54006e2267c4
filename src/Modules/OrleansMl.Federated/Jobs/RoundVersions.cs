using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Packaging;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Registers a round's weights as a version of the job's model, or of each of its models.</summary>
internal static class RoundVersions
{
    /// <summary>Registers the round result in the state. The command ID makes retries idempotent.</summary>
    /// <exception cref="InvalidInputException">The model's grain permanently rejected the version.</exception>
    /// <exception cref="ConflictException">The name belongs to a pipeline.</exception>
    public static async Task<IReadOnlyList<ModelVersionId>> RegisterAsync(
        IGrainFactory grains,
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        var result = state.Result!;
        var start = state.Start!.Start;
        var parent = start is { } id
            ? await grains
                .GetGrain<IModelGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken)
                ?? throw new InvalidInputException(
                    $"The job's initial model version {id} no longer exists."
                )
            : null;

        // The final weights need their own command ID: a failed round may have registered one model before another was
        // rejected.
        var command =
            $"{RoundCleanup.Owner(spec.Name)}/{state.Round!.Round}{(state.EndedAt is null ? "" : "/last")}";
        IReadOnlyList<ClusterModel> models =
            result.Clusters.Count > 0
                ? result.Clusters
                :
                [
                    new ClusterModel
                    {
                        Onnx = result.Onnx,
                        Weights = result.Weights ?? result.Base,
                        Evaluations = result.Evaluations,
                    },
                ];

        var template = state.Start.Template();
        var origin = parent?.Lineage ?? new();
        if (template is { HasNewOutputs: true })
            origin = origin with { Config = null, Data = null };
        Initiators.Set(state.Initiators, spec.SubmittedBy);
        var versions = new List<ModelVersionId>();
        foreach (var (name, model) in ClusterNames.Of(spec.Model).Zip(models))
            versions.Add((await RegisterAsync(name, model)).Id);
        await new JobPublication(grains, spec, state.Start).PublishAsync(
            versions[0],
            result.Base,
            state.FindNewtonTotals() is { } totals
                ? NewtonPrior.CountLearned(state.Start.Prior, totals)
                : null,
            cancellationToken
        );
        return versions;

        Task<ModelVersionSnapshot> RegisterAsync(string name, ClusterModel model) =>
            grains
                .GetGrain<IModelGrain>(name)
                .RegisterVersionAsync(
                    new ModelRegistration
                    {
                        CommandId = command,
                        Onnx = model.Onnx!.Value,
                        Weights = model.Weights,
                        Signature = template?.Signature ?? parent!.Signature,
                        // Copy the architecture and data description from the initial version, because later jobs and
                        // runs read them here.
                        Lineage = new ModelLineage
                        {
                            Parent = start,
                            Config = origin.Config,
                            DefaultsRevision = origin.DefaultsRevision,
                            KeepsNumericIds = origin.KeepsNumericIds,
                            Dataset = origin.Dataset,
                            Data = origin.Data,
                            Seen = origin.Seen,
                            Encoders = origin.Encoders,
                            Source = command,
                        },
                        Evaluations = model.Evaluations,
                        PromotionRules = spec.Promotion?.When ?? [],
                        PromotionAlias = spec.Promotion?.Alias ?? "champion",
                        RegisteredBy = RoundCleanup.Owner(spec.Name),
                    }.GuardedBy(spec, result),
                    cancellationToken
                );
    }
}
