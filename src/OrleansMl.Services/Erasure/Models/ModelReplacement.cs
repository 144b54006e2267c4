using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure.Models;

/// <summary>
/// Retrains and deletes affected model versions. Aliases move only through promotion tasks, and a version in use is never deleted.
/// </summary>
internal sealed class ModelReplacement(
    IGrainFactory grains,
    RunSubmission runs,
    LineageStubs lineages,
    IDeletions deletions,
    IProjects projects,
    TimeProvider time
)
{
    public async Task RunAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        // Ancestors come first, so they are retrained first and deleted last.
        var versions = attempt
            .State.Models.Values.Where(model => !model.IsDeleted)
            .Select(model => model.Version)
            .ToList();
        foreach (var (done, version) in (attempt.State.Retrain ? versions : []).Index())
        {
            await attempt.ReportProgressAsync(done, versions.Count, "models to replace");
            await attempt.SaveAsync();
            await TryAsync(attempt, version, "not replaced", () =>
                ReplaceAsync(attempt, version, cancellationToken)
            );
        }

        foreach (var version in attempt.State.DeleteModels ? Enumerable.Reverse(versions) : [])
            await TryAsync(attempt, version, "not deleted", () =>
                DeleteAsync(attempt, version, cancellationToken)
            );
    }

    private static async Task TryAsync(
        ErasureAttempt attempt,
        ModelVersionId version,
        string failure,
        Func<Task> action
    )
    {
        try
        {
            await action();
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or ConflictException
                        or NotFoundException
                        or AccessRefusedException
            )
        {
            AddNote(attempt, version, $"{failure}: {error.Message}");
        }
        await attempt.SaveAsync();
    }

    private static void AddNote(ErasureAttempt attempt, ModelVersionId version, string note)
    {
        var model = attempt.State.Models[$"{version}"];
        attempt.State.Models[$"{version}"] = model with
        {
            Notes = [.. model.Notes.Union([attempt.Values.Everywhere.Redact(note)])],
        };
    }

    private async Task DeleteAsync(
        ErasureAttempt attempt,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (
            await grains.GetGrain<IModelGrain>(version.Name).ResolveAsync("", cancellationToken)
            == version.Version
        )
            throw new ConflictException(
                $"It serves the model's requests. Replace it, or run: oml model delete {version} --force --purge"
            );

        await deletions.DeleteAsync(
            new(DeletionKinds.Model, $"{version}"),
            new() { Purge = true },
            attempt.State.Receipt.RequestedBy,
            cancellationToken
        );
    }

    private async Task ReplaceAsync(
        ErasureAttempt attempt,
        ModelVersionId id,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(id.Name);
        if (
            await grain.GetAsync(cancellationToken) is not { } model
            || (
                !model.Aliases.Values.Contains(id.Version)
                && await grain.ResolveAsync("", cancellationToken) != id.Version
            )
        )
            return;

        if (
            await grain.GetVersionAsync(id.Version, cancellationToken)
                is not { Lineage: { Run: not null, Dataset: not null } } version
            || TrainedVersion.Of(version).Config is not { Online: null } config
        )
            throw new InvalidInputException(
                "Only a version that a run trained on a dataset can be retrained."
            );

        // Without a champion, the newest version serves. That is the usual way only if it replaces the newest one and has no rules to pass.
        var rules = config.ToSpec(version.Lineage.Dataset.Value).PromotionRules;
        if (rules.Count > 0 || await grain.ResolveAsync("", cancellationToken) != id.Version)
            await grain.KeepChampionAsync(
                "an erasure retrains this model",
                attempt.State.Receipt.RequestedBy,
                cancellationToken
            );

        var affected = attempt.State.Models[$"{id}"];
        var replacement =
            affected.Replacement is { } earlier
            && model.IsServable(earlier.Version)
            && !attempt.Affects(earlier)
                ? earlier
                : await TrainAsync(attempt, version, cancellationToken);
        attempt.State.Models[$"{id}"] = affected with { Replacement = replacement };
        if (version.Lineage.QuantizedFrom is not null)
            AddNote(attempt, id, $"{replacement} is not quantized");
        await attempt.SaveAsync();

        foreach (
            var alias in (await grain.GetAsync(cancellationToken))!.Aliases.Where(alias =>
                alias.Value == id.Version
            )
        )
            await PromoteAsync(attempt, id, replacement, alias.Key, rules, cancellationToken);
    }

    private async Task<ModelVersionId> TrainAsync(
        ErasureAttempt attempt,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var lineage = version.Lineage;
        if (lineage.Encoders?.Any(encoder => attempt.Affects(encoder)) == true)
            throw new InvalidInputException(
                "Its encoder is affected too. Replace the encoder, and then train the model again."
            );

        var start = lineage.Parent;
        while (
            start is { } ancestor
            && (
                attempt.Affects(ancestor)
                || (
                    await grains.GetGrain<IModelGrain>(ancestor.Name).GetAsync(cancellationToken)
                )?.IsServable(ancestor.Version) != true
            )
        )
        {
            var step = await lineages.FindAsync(LineageNodeIds.Of(ancestor), cancellationToken);
            start = AffectedModels
                .ModelsOf(step)
                .Except(lineage.Encoders ?? [])
                .Cast<ModelVersionId?>()
                .FirstOrDefault();
        }

        // An update cannot be repeated without its parent, and fine-tuning an earlier ancestor on all rows would only grow the model.
        if (version.Judged is not null && start != lineage.Parent)
            start = null;

        // Only an application's own training leaves leaked inputs out, so its replacement must be told.
        var excluded =
            version.RowClass is not null
            && TrainedVersion.Of(version).RequireConfig().InputsExcept is { } except
                ? except.Union(lineage.Data?.IgnoredColumns ?? [])
                : null;
        var yaml = RetrainingConfig.Create(
            lineage.Config!,
            lineage.Data?.Source ?? lineage.Dataset!.Value,
            start,
            start == lineage.Parent,
            refits: version.Judged is not null && lineage.Parent is not null,
            excluded
        );
        var submitted = await runs.SubmitAsync(
            yaml,
            IdOf(attempt, version.Id, "run"),
            attempt.State.Receipt.RequestedBy,
            new RunSubmitOptions(),
            _ => { },
            cancellationToken
        );
        var run = await AwaitedWork.FinishAsync(grains, submitted, time, cancellationToken);
        return run?.Version
            ?? throw new InvalidInputException(
                $"Run {submitted.Id} failed: {run?.Error ?? "it was cancelled"}"
            );
    }

    /// <summary>
    /// Moves an alias if the replacement passes the version's own promotion rules. Without rules, it must not be significantly worse.
    /// </summary>
    private async Task PromoteAsync(
        ErasureAttempt attempt,
        ModelVersionId version,
        ModelVersionId replacement,
        string alias,
        IReadOnlyList<string> rules,
        CancellationToken cancellationToken
    )
    {
        if (rules.Count == 0)
        {
            var comparison = await RunAsync<ModelComparison>(
                EvaluateWork.Kind,
                new { model = replacement, against = version }
            );
            if (comparison.Slices.Any(slice => slice.IsWorse))
                throw new ConflictException(
                    $"{replacement} is significantly worse. To use it anyway, run: oml model alias {version.Name} {alias} {replacement.Version}"
                );
        }

        var promotion = await RunAsync<PromotedVersion>(
            PromoteWork.Kind,
            new
            {
                model = replacement,
                alias,
                @if = "any",
                when = rules.Count > 0 ? rules : null,
                forward_only = true,
            }
        );
        if (!promotion.IsPromoted)
            AddNote(attempt, version, $"keeps the alias '{alias}': {promotion.Reason}");

        async Task<T> RunAsync<T>(string kind, object document)
        {
            var spec = new WorkSpec
            {
                Kind = kind,
                Document = JsonSerializer.Serialize(document, ContractsJson.Options),
                SubmittedBy = attempt.State.Receipt.RequestedBy,
            };
            var task = await AwaitedWork.DoAsync(
                grains.GetGrain<IWorkGrain>(IdOf(attempt, version, $"{kind} {alias}")),
                spec,
                time,
                cancellationToken
            );
            return task.Result is { } result
                ? JsonSerializer.Deserialize<T>(result, ContractsJson.Options)!
                : throw new ConflictException(
                    $"Task {task.Id} failed: {task.Error ?? "it was cancelled"}"
                );
        }
    }

    // A later attempt finds the same runs and tasks.
    private string IdOf(ErasureAttempt attempt, ModelVersionId version, string step) =>
        projects.QualifyLike(
            version.Name,
            $"retrain-{Derivations.HashOf(attempt.State.Receipt.Id, $"{version}", step)[..16]}"
        );
}
