using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Services.Projects;

/// <summary>The names of the datasets and feature views that the cluster creates for a model.</summary>
internal static class OwnedNames
{
    public static IReadOnlyList<string> Of(ResourceKind kind, string model) =>
        kind switch
        {
            ResourceKind.Dataset =>
            [
                .. RetrainingNames.Datasets(model),
                ResourceUses.RequestLogOf(model),
                TrainingConfig.JoinedDatasetOf(model),
            ],
            ResourceKind.FeatureView => [.. TaskViewSources.NamesOf(model)],
            _ => [],
        };

    /// <summary>Returns what precedes the longest reserved suffix of a name; null if it has none.</summary>
    public static string? FindStem(ResourceKind kind, string name) =>
        Of(kind, model: "")
            .Where(suffix => name.EndsWith(suffix, StringComparison.Ordinal))
            .Select(suffix => name[..^suffix.Length])
            .MinBy(stem => stem.Length);
}
