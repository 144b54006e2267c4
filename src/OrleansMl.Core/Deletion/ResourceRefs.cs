using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Deletion;

/// <summary>Validates and interprets references to resources.</summary>
public static class ResourceRefs
{
    private const int MaxExperimentLength = 500;

    /// <summary>The resource kind under which access to each deletable kind is checked. A project has none.</summary>
    public static IReadOnlyDictionary<string, ResourceKind> AccessKinds { get; } =
        new Dictionary<string, ResourceKind>
        {
            [DeletionKinds.Model] = ResourceKind.Model,
            [DeletionKinds.Dataset] = ResourceKind.Dataset,
            [DeletionKinds.Run] = ResourceKind.Task,
            [DeletionKinds.Task] = ResourceKind.Task,
            [DeletionKinds.Job] = ResourceKind.Task,
            [DeletionKinds.FederatedJob] = ResourceKind.FederatedJob,
            [DeletionKinds.FeatureView] = ResourceKind.FeatureView,
            [DeletionKinds.Labeling] = ResourceKind.Labeling,
            [DeletionKinds.Flow] = ResourceKind.Flow,
            [DeletionKinds.Schedule] = ResourceKind.Schedule,
            [DeletionKinds.Topic] = ResourceKind.Topic,
            [DeletionKinds.Experiment] = ResourceKind.Experiment,
            [DeletionKinds.TrackedRun] = ResourceKind.Experiment,
        };

    /// <summary>Returns a validated reference.</summary>
    /// <exception cref="InvalidInputException">The kind or name is invalid.</exception>
    public static ResourceRef Parse(string kind, string name)
    {
        if (!DeletionKinds.All.Contains(kind))
            throw new InvalidInputException(
                $"kind: expected one of {string.Join(", ", DeletionKinds.All)}, got '{kind}'."
            );

        var resource = new ResourceRef(kind, name);
        var isValid =
            kind == DeletionKinds.Experiment
                ? name.Length is > 0 and <= MaxExperimentLength && !name.Contains('\0')
                : ResourceName.IsValid(resource.Whole().Name);
        if (isValid)
            return resource;

        // A repeated deletion of an alias or of "latest" would delete another version.
        throw new InvalidInputException(
            HasVersions(kind)
                ? $"Expected a {kind} name, or a name with a version number such as 'churn@3', got '{name}'."
                : $"Expected the name of a {kind.Replace('-', ' ')} without a version, got '{name}'."
        );
    }

    /// <summary>Returns the version number; null unless the reference names a version of a model or dataset.</summary>
    public static int? Version(this ResourceRef resource) =>
        HasVersions(resource.Kind)
        && resource.Name.Split('@') is [_, [not '0', ..] text]
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            ? version
            : null;

    /// <summary>Returns the model or dataset of a version, and any other resource unchanged.</summary>
    public static ResourceRef Whole(this ResourceRef resource) =>
        resource.Version() is null
            ? resource
            : resource with
            {
                Name = resource.Name.Split('@')[0],
            };

    /// <summary>Returns a version of a model or dataset.</summary>
    public static ResourceRef At(this ResourceRef resource, int version) =>
        resource with
        {
            Name = $"{resource.Whole().Name}@{version}",
        };

    /// <summary>Returns the name of the project that a resource belongs to.</summary>
    public static string ProjectIn(this ResourceRef resource, IProjects projects) =>
        resource.Kind == DeletionKinds.Project ? resource.Name : projects.OwnerOf(resource.Name);

    /// <summary>Returns <c>KIND/NAME</c>, the resource's key in the catalog and its subject in the audit log.</summary>
    public static string Key(this ResourceRef resource) => $"{resource.Kind}/{resource.Name}";

    /// <summary>Returns the resource behind a dataset's holder, such as <c>model/churn@3</c>; null if the holder has another form.</summary>
    public static ResourceRef? OfHolder(string holder) =>
        holder.Split('/', 2) switch
        {
            [
                (DeletionKinds.Model or DeletionKinds.Run or DeletionKinds.Job)
                and var kind,
                var name,
            ] => new(kind, name),
            ["work", var id] => new(DeletionKinds.Task, id),
            ["federated", var name] => new(DeletionKinds.FederatedJob, name),
            ["feature", var view] => new(DeletionKinds.FeatureView, view.Split('@')[0]),
            _ => null,
        };

    private static bool HasVersions(string kind) =>
        kind is DeletionKinds.Model or DeletionKinds.Dataset;
}
