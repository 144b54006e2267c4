using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Reads the configurations that runs, jobs and other documents store as YAML. Each is parsed once and kept for as long as its string is
/// alive, so the cache needs no limit and holds nothing of a deleted resource. For a model version, use <see cref="TrainedVersion"/>.
/// </summary>
public static class StoredConfigs
{
    private static readonly ConditionalWeakTable<string, Parsed> Cache = [];

    /// <summary>Returns the configuration; null if there is none, or if it is invalid.</summary>
    public static TrainingConfig? Find(string? yaml) => yaml is null ? null : Read(yaml).Config;

    /// <exception cref="InvalidInputException">The configuration is invalid.</exception>
    public static TrainingConfig Get(string yaml) =>
        Read(yaml).Config
        ?? throw DocumentError.ToExceptionListingAll("training configuration", GetErrors(yaml));

    /// <summary>Returns the errors for which <see cref="Find"/> returns null, in document order.</summary>
    public static IReadOnlyList<DocumentError> GetErrors(string yaml) => Read(yaml).Errors;

    private static Parsed Read(string yaml) =>
        Cache.GetValue(yaml, static text =>
            new(
                TrainingConfigParser.TryParse(text, out var config, out var errors) ? config : null,
                errors
            )
        );

    private sealed record Parsed(TrainingConfig? Config, IReadOnlyList<DocumentError> Errors);
}
