using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Datasets;

/// <summary>The parts of protecting personal data that need the cluster: remembered actions, the project's key and stored uploads.</summary>
public sealed class ImportProtection(
    IGrainFactory grains,
    IProjects projects,
    IArtifactStore store,
    IArtifactReferences references
)
{
    /// <summary>Warns if an import starts to protect a column that earlier versions still contain.</summary>
    internal static IEnumerable<string> DescribeEarlierVersions(
        DatasetSnapshot? dataset,
        IReadOnlyList<PersonalColumn> columns
    )
    {
        var exposed = columns
            .Where(column => PersonalDataPlan.Protects(column.Action))
            .Select(column => column.Column)
            .Where(name =>
                !PersonalDataPlan.Protects(dataset?.PersonalColumns?.GetValueOrDefault(name))
            )
            .Intersect(dataset?.Latest?.Schema.Select(column => column.Name) ?? [])
            .Select(name => $"'{name}'")
            .ToList();
        if (exposed.Count > 0)
            yield return $"warning: earlier versions still contain the original values of {string.Join(", ", exposed)}; delete those versions, for example with: oml dataset delete {dataset!.Latest!.Id}";
    }

    /// <summary>Returns what an import does with personal data, including the key if it needs one.</summary>
    internal async Task<PersonalDataPlan> PlanAsync(
        ImportSpec import,
        DatasetManifest? parent,
        CancellationToken cancellationToken
    )
    {
        var plan = await ResolveAsync(import, cancellationToken);
        if (!plan.NeedsKey)
            return plan;

        // A dataset can change owners when a project is created, but appended rows must match the existing ones.
        var project = parent
            ?.PersonalData?.Select(column => column.KeyProject)
            .OfType<string>()
            .FirstOrDefault()
            ?? projects.OwnerOf(import.Dataset);
        var key = await grains.GetGrain<IPseudonymKeyGrain>(project).GetAsync(cancellationToken);
        return plan with
        {
            Key = key,
            KeyProject = project,
            HashesAsWritten = await HashesAsWrittenAsync(import, parent, cancellationToken),
        };
    }

    /// <summary>Deletes the files that were joined from uploaded chunks. They are not task inputs, so they would outlive the task.</summary>
    /// <param name="uploaded">The import as it was submitted.</param>
    /// <param name="joined">The import with its joined files.</param>
    /// <param name="joinedAt">When they were stored. A file that another import has stored since then stays.</param>
    internal async Task DeleteJoinedAsync(
        ImportSpec uploaded,
        ImportSpec joined,
        DateTimeOffset joinedAt
    )
    {
        var files = joined
            .Files.Where((_, index) => uploaded.Files[index].Chunks is not null)
            .Select(file => file.Artifact!.Value)
            .ToList();
        if (files.Count == 0 || store is not IArtifactExpiry expiry)
            return;
        if (!(await ResolveAsync(uploaded, CancellationToken.None)).ProtectsAny)
            return;

        foreach (var file in await references.FindUnreferencedAsync(files, CancellationToken.None))
            await expiry.DeleteOlderAsync(file, joinedAt, CancellationToken.None);
    }

    // A dataset keeps its pseudonyms even if all rows are replaced, because labels, feature views and models know rows by them.
    private async Task<bool> HashesAsWrittenAsync(
        ImportSpec import,
        DatasetManifest? parent,
        CancellationToken cancellationToken
    )
    {
        var earlier = parent
            ?? (
                await grains.GetGrain<IDatasetGrain>(import.Dataset).GetAsync(cancellationToken)
            )?.Latest;
        var pseudonymized = earlier?.PersonalData?.FirstOrDefault(column =>
            column.Action is PersonalDataAction.Pseudonymize
        );
        return pseudonymized is { IsNormalized: false };
    }

    private async Task<PersonalDataPlan> ResolveAsync(
        ImportSpec import,
        CancellationToken cancellationToken
    )
    {
        var dataset = await grains
            .GetGrain<IDatasetGrain>(import.Dataset)
            .GetAsync(cancellationToken);
        return PersonalDataPlan.Of(import.Options, dataset?.PersonalColumns);
    }
}
