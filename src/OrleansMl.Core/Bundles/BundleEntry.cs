using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;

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

    /// <summary>What the export left out, and which training rows it included.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
