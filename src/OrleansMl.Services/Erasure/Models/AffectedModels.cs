using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Models;

namespace OrleansMl.Services.Erasure.Models;

/// <summary>Finds the model versions that contain a value, were trained on erased rows, or descend from such a version.</summary>
internal sealed class AffectedModels(
    IDatabaseSearch database,
    IGrainFactory grains,
    LineageStubs lineages
) : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.Models;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        var mentions = pass.Mentions;
        List<ModelVersionSnapshot> versions = [];
        foreach (
            var key in (await database.ListKeysAsync("model-version", cancellationToken)).Where(
                attempt.Includes
            )
        )
        {
            if (
                await grains.GetGrain<IModelVersionGrain>(key).GetAsync(cancellationToken) is
                { } version
            )
                versions.Add(version with { Evaluations = [] });
        }

        var runs = mentions
            .Tasks.Where(task => task.Resource.Kind is DeletionKinds.Run)
            .ToDictionary(task => task.Resource.Name);
        var datasets = (
            await database.ListKeysAsync("dataset-version", cancellationToken)
        ).ToHashSet();
        var models = attempt.State.Models;
        var existing = versions.Select(version => $"{version.Id}").ToHashSet();
        Dictionary<ArtifactId, string> copies = [];
        foreach (var version in versions.OrderBy(version => version.CreatedAt))
        {
            mentions.RunsOfModels.Add($"{version.Lineage.Run}");
            var reason = FindReason(
                attempt,
                mentions,
                version,
                runs.GetValueOrDefault($"{version.Lineage.Run}")
            )
                // Retraining can reproduce a file, if only test rows were erased. That is no copy.
                ?? (version.Lineage.Run is null ? copies.GetValueOrDefault(version.Onnx) : null)
                ?? attempt.EarlierModels.GetValueOrDefault($"{version.Id}")?.Reason
                ?? await FindPurgedAncestorAsync(attempt, version, existing, cancellationToken);

            if (reason is not null)
            {
                Add(attempt, version.Id, reason);
                mentions.ClaimOther(DeletionKinds.Model, $"{version.Id}");
                mentions.ClaimOther(DeletionKinds.Run, $"{version.Lineage.Run}");
                copies.TryAdd(version.Onnx, $"is a copy of {version.Id}");
                await DropJudgedAsync(attempt, version, cancellationToken);
            }
            else if (version.Lineage.Dataset is { } dataset && !datasets.Contains($"{dataset}"))
                attempt.OutOfReach.Add(
                    $"What {version.Id} learned from {dataset}, which was deleted."
                );
        }

        // A version that MLflow's client registered without an ONNX file has files, but no record.
        foreach (var (kind, name) in mentions.Unclaimed.ToList())
        {
            if (
                kind is not DeletionKinds.Model
                || !ModelVersionId.TryParse(name, null, out var stored)
            )
                continue;

            mentions.Claim(kind, name);
            existing.Add(name);
            Add(attempt, stored, "contains a value");
        }

        foreach (var (name, model) in models.ToList())
            models[name] = model with { IsDeleted = !existing.Contains(name) };
        await attempt.SaveAsync();
    }

    // They may include a prediction for an erased row, and their row positions are no longer valid.
    private Task DropJudgedAsync(
        ErasureAttempt attempt,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    ) =>
        version.Judged?.Predictions is null
            ? Task.CompletedTask
            : attempt.EraseAsync(
                new(
                    "predictions",
                    $"{version.Id}",
                    "its predictions for held-out rows, and its statistics for updates"
                ),
                () =>
                    grains
                        .GetGrain<IHeldVersion>($"{version.Id}")
                        .DropJudgedAsync(cancellationToken)
            );

    /// <summary>Follows the lineage through purged ancestors, whose weights live on in the version.</summary>
    private async Task<string?> FindPurgedAncestorAsync(
        ErasureAttempt attempt,
        ModelVersionSnapshot version,
        HashSet<string> existing,
        CancellationToken cancellationToken
    )
    {
        List<ModelVersionId> ancestors = [.. ModelsOf(LineageNodeIds.Describe(version))];
        ModelVersionId? unknown = null;
        for (var i = 0; i < ancestors.Count; i++)
        {
            var ancestor = ancestors[i];
            if (attempt.Affects(ancestor))
                return $"derives from {ancestor}";
            if (existing.Contains($"{ancestor}") || !attempt.Includes(ancestor.Name))
                continue;

            unknown ??= ancestor;
            var step = await lineages.FindAsync(LineageNodeIds.Of(ancestor), cancellationToken);
            if (step?.Inputs.Any(input => attempt.HasRead(input, step.At)) == true)
                return $"derives from {ancestor}";
            ancestors.AddRange([.. ModelsOf(step).Except(ancestors)]);
        }

        if (unknown is not null)
            attempt.OutOfReach.Add(
                $"What {version.Id} inherited from {unknown}, which was deleted."
            );
        return null;
    }

    /// <summary>Returns the model versions among a step's inputs.</summary>
    public static IEnumerable<ModelVersionId> ModelsOf(Derivation? step) =>
        (step?.Inputs ?? [])
            .Where(input => input.StartsWith("model/", StringComparison.Ordinal))
            .Select(input => ModelVersionId.Parse(input["model/".Length..]));

    private static void Add(ErasureAttempt attempt, ModelVersionId version, string reason) =>
        attempt.State.Models.TryAdd(
            $"{version}",
            new()
            {
                Version = version,
                Reason = reason,
                Replacement = attempt.EarlierModels.GetValueOrDefault($"{version}")?.Replacement,
            }
        );

    private static string? FindReason(
        ErasureAttempt attempt,
        Mentions mentions,
        ModelVersionSnapshot version,
        StoredTask? run
    )
    {
        var lineage = version.Lineage;
        List<string> reasons = [];
        if (
            mentions.Claim(DeletionKinds.Model, $"{version.Id}")
            || mentions.Contains(DeletionKinds.Run, $"{lineage.Run}")
        )
            reasons.Add("contains a value");

        string[] sources =
        [
            $"data/{lineage.Data?.Source}",
            $"data/{lineage.Dataset}",
            $"data/{lineage.OpenRows}",
        ];
        if (
            (
                run?.Source
                ?? Array.Find(sources, source => attempt.HasRead(source, version.CreatedAt))
            ) is
            { } erased
        )
            reasons.Add($"was trained on {erased}");

        ModelVersionId?[] ancestors =
        [
            lineage.Parent,
            lineage.QuantizedFrom,
            .. lineage.Encoders ?? [],
        ];
        if (Array.Find(ancestors, attempt.Affects) is { } ancestor)
            reasons.Add($"derives from {ancestor}");

        return reasons.Count > 0 ? string.Join(" and ", reasons) : null;
    }
}
