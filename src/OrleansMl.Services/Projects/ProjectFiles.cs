using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Lists the files that a project stores, for both its usage report and its quota. They come from the references that garbage
/// collection relies on, so no counter can drift after a crash.
/// </summary>
public sealed class ProjectFiles(IProjects projects, IArtifactReferences references)
{
    // A shared file counts for the first kind that has it, so a model's files do not count for its run again.
    private static readonly (string Prefix, string Kind)[] Owners =
    [
        ("dataset/", "dataset"),
        ("model/", "model"),
        ("report/", "report"),
        ("feature/", "feature-view"),
        ("votes/", "labeling"),
        ("run/", "run"),
        ("job/", "job"),
        ("federated/", "federated-job"),
        (ITrackedFiles.OwnerPrefix, "experiment"),
        ("code/flow/", "flow"),
        ("work/", "task"),
        ("code/work/", "task"),
    ];

    /// <summary>The kinds of resources that store files.</summary>
    public static IReadOnlyList<string> Kinds { get; } =
    [.. Owners.Select(owner => owner.Kind).Distinct()];

    /// <summary>Returns each file with the resource that it counts for.</summary>
    public async Task<IReadOnlyDictionary<ArtifactId, (string Kind, string Name)>> ListAsync(
        string project,
        CancellationToken cancellationToken
    )
    {
        Dictionary<ArtifactId, (string, string)> files = [];
        foreach (var (prefix, kind) in Owners)
        {
            var found = await references.ReadAsync(
                prefix + projects.Qualify(project, ""),
                cancellationToken
            );
            foreach (
                var (owner, artifact, _) in found.OrderBy(
                    reference => reference.Owner,
                    StringComparer.Ordinal
                )
            )
            {
                // An upload is deleted when its task ends, and must not take the space of the version that it becomes.
                if (owner.Split('/') is ["work", _, "inputs"])
                    continue;

                // The default project has no prefix, so its list includes the other projects.
                var name = owner[prefix.Length..].Split('@', '/', ' ')[0];
                if (projects.OwnerOf(name) == project)
                    files.TryAdd(artifact, (kind, prefix == ITrackedFiles.OwnerPrefix ? "" : name));
            }
        }

        return files;
    }
}
