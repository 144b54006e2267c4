using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Services.Lineage;

/// <summary>Builds lineage node IDs and the derivations of versions.</summary>
public static class LineageNodeIds
{
    private const int MaxText = 500;

    public static string Of(DatasetVersionId dataset) => $"data/{dataset}";

    public static string Of(ModelVersionId model) => $"model/{model}";

    public static string OfView(string view) => $"feature/{view}";

    /// <summary>A labeling version's name.</summary>
    public static string OfLabeling(string labeling) => $"labeling/{labeling}";

    /// <summary>The name of a labeling function's version, such as <c>function/spam:has_link@2</c>.</summary>
    public static string OfFunction(string function) => $"function/{function}";

    /// <summary>The name of a revision of a labeling's manual labels.</summary>
    public static string OfManualLabels(string labeling, long revision) =>
        $"manual-labels/{labeling}@{revision}";

    /// <summary>Returns the resource of a lineage node; null for a file, which belongs to no project.</summary>
    public static (ResourceKind Kind, string Name)? ResourceOf(string node) =>
        node.Split('@')[0].Split('/', 2) switch
        {
            ["data", var name] => (ResourceKind.Dataset, name),
            ["feature", var name] => (ResourceKind.FeatureView, name),
            ["labeling" or "function" or "manual-labels", var name] => (
                ResourceKind.Labeling,
                name.Split(':')[0]
            ),
            ["model", var name] => (ResourceKind.Model, name),
            ["work", var id] => (ResourceKind.Task, id),
            _ => null,
        };

    /// <summary>Builds a dataset version's derivation.</summary>
    public static Derivation Describe(DatasetManifest manifest)
    {
        ArgumentNullException.ThrowIfNull(manifest);
        List<string> inputs =
        [
            .. (manifest.Origin?.Files ?? []).Select(file => $"file/{file.Hex}"),
            .. (manifest.Origin?.Datasets ?? []).Select(Of),
            .. manifest.Origin?.LabelingInputs ?? [],
            .. manifest
                .Schema.Select(column => column.Feature?.View)
                .OfType<string>()
                .Distinct()
                .Select(OfView),
        ];
        if (manifest.Origin?.Source is { } source)
            inputs.Add($"connection/{source.Connection}");
        if (manifest.Parent is { } parent)
            inputs.Add(Of(new DatasetVersionId(manifest.Id.Name, parent)));
        inputs.AddRange(
            manifest
                .Shards.GetRuns()
                .Where(run =>
                    run.SinceVersion == manifest.Id.Version
                    && run.ImportedIn is not null
                    && manifest.Origin is null
                )
                .Select(run => Of(new DatasetVersionId(manifest.Id.Name, run.GetImportVersion())))
                .Distinct()
        );
        if (manifest.Origin?.ScreenedFrom is { } screened)
            inputs.Add(Of(screened));
        if (manifest.Lineage is { } scored)
            inputs.AddRange([Of(scored.Model), Of(scored.Input)]);
        var operation = manifest switch
        {
            { Lineage: not null } => "scoring",
            { Origin.LabelingInputs: not null } => "labeling",
            { Origin.ScreenedFrom: not null } => "screening",
            { Origin.Datasets.Count: > 0 } => "join",
            _ => "import",
        };
        return new Derivation
        {
            Made = Of(manifest.Id),
            Operation = operation,
            Hash = manifest.Origin?.Hash
                ?? Derivations.HashOf([operation, .. inputs, manifest.Source]),
            Inputs = inputs,
            By = manifest.Lineage is { } lineage ? $"job/{lineage.Job}" : "",
            Text = Cut(manifest.Source),
            Sources = manifest.Origin?.Sources,
            At = manifest.CreatedAt,
        };
    }

    /// <summary>Builds a model version's derivation.</summary>
    public static Derivation Describe(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);
        var lineage = version.Lineage;
        if (lineage.QuantizedFrom is { } original)
            return new Derivation
            {
                Made = Of(version.Id),
                Operation = "quantization",
                Hash = Derivations.HashOf("quantization", $"{version.Onnx}", Of(original)),
                Inputs = lineage.Dataset is { } rows ? [Of(original), Of(rows)] : [Of(original)],
                By = version.RegisteredBy,
                Text = "",
                At = version.CreatedAt,
            };

        List<string> inputs = [.. lineage.GetDatasets().Select(Of)];
        if (lineage.Parent is { } parent)
            inputs.Add(Of(parent));
        inputs.AddRange((lineage.Encoders ?? []).Select(Of));
        var views = version
            .Signature.Inputs.Select(input => input.Feature?.View)
            .OfType<string>()
            .Distinct()
            .Select(OfView);
        if (lineage.Bundle is not null)
            inputs.AddRange(views);
        var operation =
            lineage.Run is not null ? "training"
            : lineage.Parent is not null ? "rounds"
            : version.Pipeline is not null ? "pipeline"
            : "import";
        return new Derivation
        {
            Made = Of(version.Id),
            Operation = operation,
            Hash = lineage.Run is null
                ? Derivations.HashOf([operation, $"{version.Onnx}", .. inputs])
                : HashOfTraining(lineage.Config ?? "", inputs),
            // Other versions depend on their views through the rows that were joined with them.
            Inputs = TaskRegistry.Of(version.Signature).Views is not null
                ? [.. inputs.Union(views)]
                : inputs,
            By = lineage.Run is { } run ? $"run/{run}" : version.RegisteredBy,
            Text = Cut(lineage.Source ?? ""),
            At = version.CreatedAt,
        };
    }

    /// <summary>Hashes a training configuration and its inputs. The constant parts must stay, because stored hashes have them.</summary>
    public static string HashOfTraining(string config, IEnumerable<string> inputs) =>
        Derivations.HashOf(["training", config, "data decides", .. inputs]);

    /// <summary>Hashes a batch scoring job.</summary>
    public static string HashOfScoring(InferenceJobSpec job)
    {
        ArgumentNullException.ThrowIfNull(job);
        return Derivations.HashOf([
            "scoring",
            Of(job.Model),
            $"{job.Dataset}",
            job.Split ?? "",
            job.Prefix,
            job.Output ?? "",
            .. job.Keep,
            .. job.PredictionIds ? ["with prediction IDs"] : Array.Empty<string>(),
            .. job.Increment is { AppendTo: { } earlier }
                ? [$"appended to {earlier}"]
                : Array.Empty<string>(),
            // The marker keeps results that were scored with the latest feature values from being reused.
            .. job.FeatureSources?.Prepend("point-in-time") ?? [],
        ]);
    }

    private static string Cut(string text) => text.Length <= MaxText ? text : text[..MaxText];
}
