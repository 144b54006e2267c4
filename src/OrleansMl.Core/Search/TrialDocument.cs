using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Search;

/// <summary>A trial up to its next rung, as work on a slot that trains.</summary>
/// <param name="Config">The training configuration, with a cross-validation.</param>
/// <param name="Dataset">What it learns from.</param>
/// <param name="Until">Parts of the rows that are to be answered then.</param>
public sealed record TrialDocument(string Config, DatasetVersionId Dataset, int Until)
    : IUsesResources
{
    /// <summary>The kind of such work.</summary>
    public const string Kind = "trial";

    /// <summary>Part of the document's hash, so that scores from an earlier way of forming folds are not reused.</summary>
    public int FoldsVersion { get; init; }

    /// <summary>The version that every fold fine-tunes; null if it trains from scratch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelVersionId? Start { get; init; }

    /// <summary>Where it goes on from; null: it begins.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>The trial is pruned once this rival clearly leads; null scores every fold.</summary>
    public FoldRival? Rival { get; init; }

    /// <summary>Whether a model is made, too, and measured in the engine that serves.</summary>
    public bool Measures { get; init; }

    /// <summary>Returns the configuration's encoders, which the search has replaced with exact versions.</summary>
    public IEnumerable<string> ListEncoders() =>
        TrainingConfigParser.TryParse(Config, out var config, out _)
            ? config.EncoderReferences
            : [];

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Read(ResourceKind.Dataset, Dataset.Name);
        if (Start is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Name);
        foreach (var encoder in ListEncoders())
            yield return ResourceUse.Read(ResourceKind.Model, encoder);
    }
}
