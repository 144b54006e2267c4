using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Pipelines;

namespace OrleansMl.Gateway.Bundles;

/// <summary>Checks every part of a bundle before the first is registered. Loads and runs its models, so it needs a dedicated thread.</summary>
internal static class BundleCheck
{
    /// <exception cref="InvalidInputException">A part is invalid, or a model does not reproduce its recorded predictions.</exception>
    public static void Run(UnpackedBundle bundle, IInferenceEngine engine)
    {
        Dictionary<string, ModelSignature> earlier = [];
        foreach (var (index, entry) in bundle.Manifest.Versions.Index())
        {
            var version = entry.Version;
            var isLast = index == bundle.Manifest.Versions.Count - 1;
            if (
                isLast
                    ? entry.Suffix.Length > 0
                    : entry.Suffix.Length == 0
                        || entry.Suffix.Contains('.')
                        || version.Pipeline is not null
            )
                throw BundleArchive.Invalid(
                    $"expected models with a suffix, followed by the exported version, but {version.Id} has the suffix '{entry.Suffix}'."
                );
            if (
                version.Lineage.Encoders?.Any(encoder => !earlier.ContainsKey($"{encoder}")) == true
            )
                throw BundleArchive.Invalid($"an encoder of {version.Id} is missing.");

            if (version.Pipeline is { } text)
                CheckPipeline(text, earlier);
            else
                CheckModel(version, bundle, engine);
            CheckAttachments(entry, bundle);

            if (!earlier.TryAdd($"{version.Id}", version.Signature))
                throw BundleArchive.Invalid($"{version.Id} is listed twice.");
        }
    }

    private static void CheckPipeline(string text, Dictionary<string, ModelSignature> models)
    {
        var document = PipelineModels.Parse(text);
        var signatures = document.Models.ToDictionary(
            step => step,
            step => models.GetValueOrDefault($"{step}")
        );
        if (!PipelinePlanner.TryPlan(document, signatures, out _, out var errors))
            throw BundleArchive.Invalid(
                $"the pipeline does not fit its models: {PipelinePlans.Text(errors)}"
            );
    }

    private static void CheckModel(
        ModelVersionSnapshot version,
        UnpackedBundle bundle,
        IInferenceEngine engine
    )
    {
        var golden = version.Golden is { } file
            ? BundleArchive.ReadBytes(bundle.Paths[file], $"the sample request of {version.Id}")
            : null;
        try
        {
            using var session = engine.Load(bundle.Paths[version.Onnx], version.Signature);
            if (golden is not null)
                GoldenCheck.Verify(session, GoldenSample.Parse(golden));
        }
        catch (Exception error) when (error is InvalidInputException or JsonException)
        {
            throw new InvalidInputException(
                $"The bundle's version {version.Id} failed its test in this cluster, so nothing was imported. {error.Message}",
                error
            );
        }
    }

    private static bool IsValid(BundledWindows? windows) =>
        windows is { Topic: not null, Schema.Count: > 0 }
        && windows.Schema.All(column =>
            column?.Kind
                is ColumnKind.Number
                    or ColumnKind.Integer
                    or ColumnKind.Text
                    or ColumnKind.Date
                    or ColumnKind.Boolean
        );

    private static void CheckAttachments(BundleEntry entry, UnpackedBundle bundle)
    {
        var id = entry.Version.Id;
        if (entry.Policy is { } policy && ServingPolicyChecks.Problems(policy) is [var problem, ..])
            throw BundleArchive.Invalid($"the serving policy of {id} is invalid: {problem}");
        if (
            entry.Retraining is { } loop
            && RetrainingPolicyChecks.Problems(loop).FirstOrDefault() is { } flaw
        )
            throw BundleArchive.Invalid($"the continuous training of {id} is invalid: {flaw}");
        if (entry.Windows?.Values.All(IsValid) is false)
            throw BundleArchive.Invalid($"the window features of {id} are incomplete.");
        if (entry.Version.Lineage.Bundle!.Reference is { } reference)
            BundleArchive.ReadJson<BundledReference>(
                bundle.Paths[reference],
                $"the drift reference of {id}"
            );
        foreach (var report in entry.Reports)
            BundleArchive.ReadJson<ModelReport>(bundle.Paths[report.Artifact], $"a report on {id}");
    }
}
