using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Effects;
using OrleansMl.Federated.Publishing;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Effects;

namespace OrleansMl.Federated.Lifecycle;

/// <summary>Finds the effects of an alias move on federated jobs, and on the devices whose apps name the alias.</summary>
internal sealed class DeviceEffects(DevicePublications publications) : ModelEffectSource
{
    public override async IAsyncEnumerable<Effect> FindAsync(
        ModelChange change,
        ModelMove move,
        bool changesSignature,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var settings = await publications.GetSettingsAsync(change.Model, cancellationToken);
        var aliases = change.Alias is { } moved
            ? [moved]
            : move.After.Aliases.Keys.Where(move.Affects);
        foreach (var alias in aliases)
        {
            var setting = settings.GetValueOrDefault(alias);
            if (
                setting is not { IsPublished: false }
                && await AssessAliasAsync(
                    move,
                    alias,
                    setting is not null,
                    changesSignature,
                    cancellationToken
                )
                    is { } effect
            )
                yield return effect;
        }
    }

    public override Task<Effect?> AssessAsync(
        ResourceUsage usage,
        ModelMove move,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            usage.Definition is FederatedJobSummary
                ? Effect.Stays(
                    usage.User,
                    "It keeps training its own weights, which become a later version. If it has promotion rules, it can move the alias again. Apps that name the job predict with them."
                )
                : null
        );

    private async Task<Effect?> AssessAliasAsync(
        ModelMove move,
        string alias,
        bool isForAll,
        bool changesSignature,
        CancellationToken cancellationToken
    )
    {
        var model = move.After.Name;
        var before = await ReadAsync(
            move.After.History.FirstOrDefault(each => each.Alias == alias)?.From
        );
        var after = await ReadAsync(move.Resolve(alias));
        if (!isForAll && before is not { Jobs.Count: > 0 } && after is not { Jobs.Count: > 0 })
            return null;

        var devices = new Dependent($"devices that name '{model}@{alias}'");
        if (after is null)
            return Effect.Stays(
                devices,
                "They keep the version that they have, and new devices get none."
            );
        if (
            !move.IsPlanned
            && await publications.FindObstacleAsync(new(model, after.Number), cancellationToken)
                is { } obstacle
        )
            return Effect.Stays(devices, $"They keep the version that they have. {obstacle}");

        var publish =
            $"To send it to all devices, run 'oml model devices publish {model}@{alias}'.";
        if (!isForAll && after.Jobs.Count == 0)
            return Effect.Stays(
                devices,
                $"No federated job has published version {after.Number}. {publish}"
            );
        if (changesSignature)
            return Effect.AtRisk(
                devices,
                $"Their next refresh offers version {after.Number}, whose inputs or outputs differ."
            );

        return Effect.Follows(
            devices,
            isForAll || after.Jobs.Values.Any(cohort => cohort.Labels.Count == 0)
                ? $"They predict with version {after.Number} after their next refresh, if they can run it."
                : $"Only those whose labels match the job {string.Join(" or ", after.Jobs.Keys)} get version {after.Number}. {publish}"
        );

        async Task<DeviceVersion?> ReadAsync(int? version) =>
            version is { } number
                ? await publications.GetVersionAsync(new(model, number), cancellationToken)
                : null;
    }
}
