using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>Registered models and versions in MLflow's JSON.</summary>
internal static class RegistryJson
{
    public static string DownloadUri(RegisteredVersionRecord version) =>
        version.ExternalLocation ?? ArtifactLocator.UriOf(version.Model, version.Version);

    public static string Source(RegisteredVersionRecord version) =>
        version.Source ?? DownloadUri(version);

    public static long UpdatedAt(RegisteredModelRecord model, RegisteredVersionRecord version) =>
        Math.Max(version.UpdatedAt, model.RenamedAt);

    /// <summary>Returns the highest version of each stage, highest first.</summary>
    public static IEnumerable<RegisteredVersionRecord> Latest(
        IEnumerable<RegisteredVersionRecord> versions
    ) =>
        versions.OrderByDescending(version => version.Version).DistinctBy(version => version.Stage);

    public static async Task<object> OfAsync(MlflowCall call, RegistryModel model)
    {
        var record = model.Record;
        var versions = await new RegistryReader(call).ListVersionsAsync(model);
        return new
        {
            Name = call.Scope.DisplayName(record.Name),
            CreationTimestamp = record.CreatedAt,
            LastUpdatedTimestamp = versions
                .Select(version => version.CreatedAt)
                .Append(record.UpdatedAt)
                .Max(),
            record.Description,
            LatestVersions = Latest(versions)
                .Reverse()
                .Select(version => Of(call, model, version))
                .ToList(),
            Tags = record.Tags.Sorted(),
            Aliases = model
                .Aliases()
                .Select(each => new { each.Alias, Version = $"{each.Version}" })
                .ToList(),
        };
    }

    public static object Of(
        MlflowCall call,
        RegistryModel model,
        RegisteredVersionRecord version
    ) =>
        new
        {
            Name = call.Scope.DisplayName(model.Record.Name),
            Version = $"{version.Version}",
            CreationTimestamp = version.CreatedAt,
            LastUpdatedTimestamp = UpdatedAt(model.Record, version),
            CurrentStage = version.Stage,
            version.Description,
            Source = Source(version),
            version.RunId,
            version.RunLink,
            Status = IsIncomplete(model, version) ? "FAILED_REGISTRATION" : "READY",
            StatusMessage = StatusMessage(model, version),
            Tags = version.Tags.Sorted(),
            Aliases = model
                .Aliases()
                .Where(each => each.Version == version.Version)
                .Select(each => each.Alias)
                .ToList(),
            ModelId = version.LoggedModelId.Length > 0 ? version.LoggedModelId : null,
        };

    // Only versions that were trained or imported in OrleansMl have no source, and those are served.
    private static bool IsIncomplete(RegistryModel model, RegisteredVersionRecord version) =>
        version.Source is null && model.State.StoredVersions?.ContainsKey(version.Version) == true;

    private static string StatusMessage(RegistryModel model, RegisteredVersionRecord version)
    {
        if (IsIncomplete(model, version))
            return "The registration was interrupted. Delete this version and register the model again.";

        return model.State.IsServable(version.Version)
            ? $"Served as {model.Id}@{version.Version}."
            : model.State.ExplainNotServable(version.Version);
    }
}
