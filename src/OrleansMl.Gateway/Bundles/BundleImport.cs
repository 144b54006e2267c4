using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Bundles;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Gateway.Bundles;

/// <summary>
/// One request's import of a bundle. Everything is checked first, and the exported version is registered after its dependencies. If a
/// silo fails in between, repeating the request with its command ID completes the import.
/// </summary>
internal sealed class BundleImport(
    IInferenceEngine engine,
    IArtifactStore store,
    ProjectStorage quota,
    BundledFeatures features,
    TaskRuntimes tasks,
    ModelRoutes routes,
    IBundleUpgrade upgrade,
    UnpackedBundle bundle,
    HttpContext context
)
{
    private const string PolicyApplied = "The serving policy was imported with the model.";
    private const string NoHistory =
        "The forecast has no history here, so each request must send one. To read it from a dataset, import the bundle with --dataset.";

    private readonly Dictionary<ModelVersionId, ModelVersionId> _imported = [];
    private readonly HashSet<string> _newModels = [];

    private CancellationToken Aborted => context.RequestAborted;

    /// <param name="history">The dataset that takes the place of a forecast's training data, or null.</param>
    public async Task<ModelVersionSnapshot> RunAsync(
        string model,
        string commandId,
        DatasetVersionId? history
    )
    {
        await DedicatedThread.RunAsync(() => BundleCheck.Run(bundle, engine), Aborted);

        if (history is { } dataset)
            await RequireHistoryAsync(dataset);

        foreach (var entry in bundle.Manifest.Versions)
            await RequireTargetAsync(NameOf(entry), entry);

        foreach (var path in bundle.Paths.Values)
        {
            await using var file = File.OpenRead(path);
            await store.PutModelAsync(file, Aborted);
        }

        // Each version is admitted again when it is registered. This check keeps a bundle that is too large from being imported in part.
        await quota.AdmitVersionAsync(
            model,
            [.. bundle.Paths.Keys],
            () => Task.CompletedTask,
            Aborted
        );

        List<BundleEntry> entries = [];
        foreach (var entry in bundle.Manifest.Versions)
            entries.Add(
                await features.ConnectAsync(
                    entry,
                    NameOf(entry),
                    MayReadAsync,
                    MayCreate,
                    Caller.Name(context),
                    Aborted
                )
            );

        List<string> notes = [];
        foreach (var dependency in entries[..^1])
        {
            var id = dependency.Version.Id;
            _imported[id] = (
                await RegisterAsync(
                    NameOf(dependency),
                    dependency,
                    Derivations.HashOf(commandId, $"{id}"),
                    history
                )
            ).Id;
            notes.AddRange([$"{id} was imported as {_imported[id]}.", .. dependency.Notes]);
        }

        return await RegisterAsync(
            model,
            entries[^1] with
            {
                Notes = [.. notes, .. entries[^1].Notes],
            },
            commandId,
            history
        );

        Task<bool> MayReadAsync(string view) =>
            DataAccess.MayReadAsync(context, ResourceKind.FeatureView, view);

        bool MayCreate(ResourceKind kind, string name) =>
            Caller.May(
                context,
                kind is ResourceKind.Topic ? Permission.Operate : Permission.Train,
                kind,
                name,
                ownerOnly: true
            );

        string NameOf(BundleEntry entry) =>
            entry.Suffix.Length == 0 ? model : $"{model}-{entry.Suffix}";
    }

    private IServedHistory? FindHistory(BundleEntry entry) =>
        entry.Version.Pipeline is null ? tasks.Of(entry.Version.Signature).History : null;

    private async Task RequireHistoryAsync(DatasetVersionId dataset)
    {
        var readers = bundle
            .Manifest.Versions.Where(entry => FindHistory(entry) is not null)
            .ToList();
        if (readers.Count == 0)
            throw new InvalidInputException(
                "dataset: only a forecast reads a dataset, and the bundle has none. It brings its own drift reference, so remove this option."
            );

        foreach (var entry in readers)
            await FindHistory(entry)!
                .RequireReadableAsync(
                    entry.Version.Id,
                    bundle.Paths[entry.Version.Onnx],
                    dataset,
                    Aborted
                );
    }

    private async Task RequireTargetAsync(string name, BundleEntry entry)
    {
        if (!ResourceName.IsValid(name))
            throw new InvalidInputException(
                $"The bundle's version {entry.Version.Id} would be imported as '{name}', which is not a valid name of at most {ResourceName.MaxLength} characters. Choose a shorter model name."
            );
        Caller.Require(context, ResourceKind.Model, name);
        Caller.RequireModel(context, name);

        var grain = context.Grain<IModelGrain>(name);
        if (await grain.GetAsync(Aborted) is not { } existing)
        {
            _newModels.Add(name);
            return;
        }

        if (existing.IsPipeline != (entry.Version.Pipeline is not null))
            throw new ConflictException(
                $"'{name}' is a {(existing.IsPipeline ? "pipeline" : "model")}, but the bundle's {entry.Version.Id} is not. Choose another name."
            );

        // A new version could take over the requests of a model that the caller did not name.
        if (
            entry.Suffix.Length > 0
            && (await grain.GetVersionAsync(existing.LatestVersion, Aborted))
                ?.Lineage
                .Bundle
                ?.DependencyOf != TargetOf(name, entry)
        )
            throw new ConflictException(
                $"The bundle's version {entry.Version.Id} would be imported as '{name}', but an unrelated model has that name. Choose another name."
            );
    }

    // From here on, the import continues even if the caller disconnects.
    private async Task<ModelVersionSnapshot> RegisterAsync(
        string name,
        BundleEntry entry,
        string commandId,
        DatasetVersionId? history
    )
    {
        var source = entry.Version;
        var policy = entry.Policy is null ? null : PortablePolicy.Of(entry.Policy);
        List<string> notes = [.. entry.Notes];
        if (FindHistory(entry) is not null && history is null)
            notes.Add(NoHistory);
        if (policy is not null)
            notes.Add(
                _newModels.Contains(name)
                    ? PolicyApplied
                    : $"'{name}' already existed, so it keeps its own serving policy, including its alert rules."
            );

        var pipeline = source.Pipeline is { } text
            ? PipelineModels.Replace(text, step => _imported[ModelVersionId.Parse($"{step}")])
            : null;
        var registration = new ModelRegistration
        {
            CommandId = commandId,
            Onnx = pipeline is null
                ? source.Onnx
                : await StoreAsync(Encoding.UTF8.GetBytes(pipeline)),
            Weights = source.Weights,
            Golden = source.Golden,
            Signature = source.Signature,
            RowClass = source.RowClass,
            Lineage = LineageOf(source, TargetOf(name, entry)) with
            {
                Dataset = FindHistory(entry) is not null ? history : null,
            },
            Evaluations = source.Evaluations,
            Warnings = source.Warnings,
            Unbatched = source.Unbatched,
            Pipeline = pipeline,
            Notes = [.. source.Notes, .. notes.Select(note => BundleEntry.NotePrefix + note)],
            RegisteredBy = Caller.Name(context),
        };
        var version = await context
            .Grain<IModelGrain>(name)
            .RegisterVersionAsync(registration, CancellationToken.None);

        // The stored note decides, because the model is no longer new when an interrupted import is repeated.
        var isNew = version.Notes.Contains(BundleEntry.NotePrefix + PolicyApplied);
        if (policy is not null && isNew)
            await context
                .Grain<IModelServingGrain>(name)
                .SetAsync(
                    new ServingPolicyChange
                    {
                        CommandId = commandId,
                        Policy = policy,
                        By = registration.RegisteredBy,
                    },
                    CancellationToken.None
                );
        foreach (var report in entry.Reports)
            await StoreReportAsync(report, version.Id);

        // A dependency gets no requests of its own whose outcomes it could learn.
        if (isNew && entry is { Retraining: { } loop, Suffix: "" })
            version = await StartLoopAsync(version, loop);

        routes.Invalidate(name);
        return version;
    }

    private async Task<ModelVersionSnapshot> StartLoopAsync(
        ModelVersionSnapshot version,
        RetrainingPolicy policy
    )
    {
        string note;
        try
        {
            await context
                .Grain<IModelRetrainingGrain>(version.Id.Name)
                .StartAsync(policy, Caller.Name(context), CancellationToken.None);
            note = "Continuous training is on, and learns from this cluster's outcomes.";
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            note = $"Continuous training could not be turned on. {error.Message}";
        }
        return version with { Notes = [.. version.Notes, BundleEntry.NotePrefix + note] };
    }

    /// <summary>Returns the name that a dependency's name was derived from; null for the exported version.</summary>
    private static string? TargetOf(string name, BundleEntry entry) =>
        entry.Suffix.Length == 0 ? null : name[..^(entry.Suffix.Length + 1)];

    // Datasets, runs and versions of the same names in this cluster are unrelated, so no link to them is kept.
    private ModelLineage LineageOf(ModelVersionSnapshot source, string? dependencyOf)
    {
        var lineage = source.Lineage;
        var origin = lineage.Bundle!;
        return new ModelLineage
        {
            Bundle = origin with { DependencyOf = dependencyOf },
            Source =
                $"a bundle of {origin.Version}{(origin.Dataset is { } dataset ? $", trained on {dataset}" : "")}{(origin.Run is { } run ? $" by run {run}" : "")}",
            Config = lineage.Config is { } config ? upgrade.UpgradeTraining(config) : null,
            IsRule = lineage.IsRule,
            DefaultsRevision = lineage.DefaultsRevision,
            KeepsNumericIds = lineage.KeepsNumericIds,
            Original = lineage.Original,
            Privacy = lineage.Privacy,
            Encoders = lineage.Encoders?.Select(encoder => _imported[encoder]).ToArray(),
            QuantizedFrom =
                lineage.QuantizedFrom is { } original
                && _imported.TryGetValue(original, out var local)
                    ? local
                    : null,
            Data = lineage.Data is { } data
                ? data with
                {
                    Source = null,
                    Inputs = [.. data.Inputs.Select(WithLocalFeature)],
                }
                : null,
        };

        InputSource WithLocalFeature(InputSource input) =>
            input with
            {
                Feature = source
                    .Signature.Inputs.FirstOrDefault(tensor => tensor.Name == input.Input)
                    ?.Feature,
            };
    }

    private async Task StoreReportAsync(ReportSummary summary, ModelVersionId version)
    {
        var report = BundleArchive.ReadJson<ModelReport>(
            bundle.Paths[summary.Artifact],
            "a report"
        );
        if (!summary.IsFromBundle)
            report = report with
            {
                Notes =
                [
                    .. report.Notes,
                    $"This report was computed for {report.Model} before its export. Its dataset names refer to the original cluster.",
                ],
            };

        var json = JsonSerializer.SerializeToUtf8Bytes(
            report with
            {
                Model = version,
            },
            ContractsJson.Options
        );
        summary = summary with
        {
            Model = version,
            Artifact = await StoreAsync(json),
            Dataset = null,
            TrainingDataset = null,
            IsFromBundle = true,
        };
        await context
            .Grain<IModelReportGrain>($"{version}")
            .StoreAsync(summary, replace: true, CancellationToken.None);
    }

    private async Task<ArtifactId> StoreAsync(byte[] bytes)
    {
        using var content = new MemoryStream(bytes);
        return (await store.PutAsync(content, CancellationToken.None)).Id;
    }
}
