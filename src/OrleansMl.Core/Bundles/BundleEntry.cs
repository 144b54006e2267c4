using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Core.Bundles;

/// <summary>One version in a model bundle, under its name in the exporting cluster.</summary>
public sealed record BundleEntry
{
    /// <summary>The suffix for the version that the exported one was quantized from.</summary>
    public const string OriginalSuffix = "original";

    /// <summary>Starts the notes that an export or import adds to a version.</summary>
    public const string NotePrefix = "Bundle: ";

    /// <summary>The record. Its lineage has a <see cref="BundleOrigin"/>, and a pipeline's steps name exact versions.</summary>
    public required ModelVersionSnapshot Version { get; init; }

    /// <summary>A dependency is imported as the model <c>TARGET-SUFFIX</c>. Empty for the exported version.</summary>
    public string Suffix { get; init; } = "";

    /// <summary>The stored reports, oldest first.</summary>
    public IReadOnlyList<ReportSummary> Reports { get; init; } = [];

    /// <summary>The settings of the serving policy that do not depend on the cluster; null if there are none.</summary>
    public ServingPolicy? Policy { get; init; }

    /// <summary>The definitions of the feature views that supply inputs, by <c>name@version</c>.</summary>
    public IReadOnlyDictionary<string, string> FeatureViews { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The sources of those views that hold the model's own window features, by <c>name@version</c>; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, BundledWindows>? Windows { get; init; }

    /// <summary>The settings of continuous training; null if it is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetrainingPolicy? Retraining { get; init; }

    /// <summary>What the export left out.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
