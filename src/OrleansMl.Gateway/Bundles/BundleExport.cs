using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Models;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Reports;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Bundles;

namespace OrleansMl.Gateway.Bundles;

/// <summary>One request's export of a version with its dependencies. It includes only what the caller may read.</summary>
internal sealed class BundleExport(
    ReferenceExport references,
    BundledFeatures features,
    LoopExport loops,
    IArtifactStore store,
    ILocalArtifacts artifacts,
    IProjects projects,
    Spool spool,
    SpoolFolder folder,
    HttpContext context
)
{
    private readonly List<BundleEntry> _entries = [];
    private readonly Dictionary<ArtifactId, string> _generated = [];

    private CancellationToken Aborted => context.RequestAborted;

    /// <summary>Writes the bundle into the spool folder.</summary>
    public async Task<(ModelVersionId Version, string Path, ArtifactId Hash)> RunAsync(
        string model,
        string reference
    )
    {
        var root = await AddAsync(await ResolveAsync(new(model, reference)));
        var manifest = new BundleManifest
        {
            Format = BundleManifest.WholeFormat,
            Versions =
            [
                .. _entries.Select(entry =>
                    entry with
                    {
                        Suffix = SuffixOf(entry.Version.Id, root),
                    }
                ),
            ],
        };

        // An import needs the whole files, so the limit applies to them.
        long bytes = 0;
        foreach (var id in manifest.GetFiles().Except(_generated.Keys))
            bytes += (await store.FindAsync(id, Aborted))?.Bytes ?? 0;
        if (bytes > context.Options.MaxModelBytes)
            throw RequestException.TooLarge(
                "The bundle",
                context.Options.MaxModelBytes,
                nameof(GatewayOptions.MaxModelBytes)
            );
        spool.RequireSpace(bytes);

        using var parts = new BundleParts(artifacts);
        manifest = await parts.SplitAsync(manifest, Aborted);

        var path = folder.NextFile();
        return (root, path, await BundleArchive.WriteAsync(path, manifest, OpenAsync, Aborted));

        async Task<Stream> OpenAsync(ArtifactId id) =>
            _generated.TryGetValue(id, out var file)
                ? File.OpenRead(file)
                : parts.Open(id) ?? await store.OpenReadAsync(id, range: null, Aborted);
    }

    private async Task<ModelVersionSnapshot> ResolveAsync(ModelStepReference reference)
    {
        Caller.Require(context, Permission.Read, ResourceKind.Model, reference.Model);
        Caller.RequireModel(context, reference.Model);

        var grain = context.Grain<IModelGrain>(reference.Model);
        var model = await grain.GetAsync(Aborted)
            ?? throw new NotFoundException($"Model '{reference.Model}' was not found.");
        var id = VersionReferences.Resolve(model, reference.Reference);
        return await grain.GetVersionAsync(id.Version, Aborted)
            ?? throw new NotFoundException($"Model version {id} was not found.");
    }

    private async Task<ModelVersionId> AddAsync(ModelVersionSnapshot version)
    {
        if (_entries.Exists(entry => entry.Version.Id == version.Id))
            return version.Id;

        List<string> notes = [];
        version = await loops.CompleteAsync(version, Aborted);
        var lineage = version.Lineage;
        var encoders = await AddTrainingSourcesAsync(version.Id, lineage.Encoders ?? [], notes);
        await AddTrainingSourcesAsync(
            version.Id,
            lineage.QuantizedFrom is { } original ? [original] : [],
            notes
        );
        if (version.Pipeline is not null)
            version = await PinStepsAsync(version);

        var (policy, reference) = await CaptureServingAsync(version, notes);
        var views = await features.DescribeAsync(
            version.Signature,
            view => MayRead(ResourceKind.FeatureView, view),
            Aborted
        );
        var origin = lineage.Bundle
            ?? new BundleOrigin
            {
                Version = version.Id,
                CreatedAt = version.CreatedAt,
                Dataset = lineage.Dataset,
                Run = lineage.Run,
                Parent = lineage.Parent,
                Source = lineage.Source,
            };
        _entries.Add(
            new BundleEntry
            {
                Version = version with
                {
                    Lineage = lineage with
                    {
                        Encoders = encoders.Count > 0 ? encoders : null,
                        Bundle = origin with { Reference = reference },
                        Seen = null,
                    },
                    // These files hold or describe single rows of the training data.
                    Judged = null,
                    Golden = null,
                    Notes = [.. version.Notes.Where(IsPortable)],
                },
                Reports = await ListReportsAsync(version, notes),
                Policy = policy is null ? null : PortablePolicy.Of(policy),
                Retraining = policy?.Retraining is { IsStopped: false } loop ? loop : null,
                FeatureViews = views,
                Windows = await features.DescribeWindowsAsync(version.Id.Name, views, Aborted),
                Notes = notes,
            }
        );
        return version.Id;
    }

    /// <summary>Adds versions that only fine-tuning needs, and returns those that are available.</summary>
    private async Task<List<ModelVersionId>> AddTrainingSourcesAsync(
        ModelVersionId user,
        IEnumerable<ModelVersionId> sources,
        List<string> notes
    )
    {
        List<ModelVersionId> added = [];
        foreach (var id in sources)
        {
            if (
                MayRead(ResourceKind.Model, id.Name)
                && await context.Grain<IModelGrain>(id.Name).GetVersionAsync(id.Version, Aborted)
                    is { } source
            )
                added.Add(await AddAsync(source));
            else
                notes.Add(
                    $"Fine-tuning {user} needs {id}, which was left out because it is deleted or not readable with the exporting key."
                );
        }

        return added;
    }

    private async Task<ModelVersionSnapshot> PinStepsAsync(ModelVersionSnapshot pipeline)
    {
        Dictionary<ModelStepReference, ModelVersionId> pinned = [];
        foreach (var step in PipelineModels.Parse(pipeline.Pipeline!).Models)
        {
            var version = await ResolveAsync(step);
            pinned[step] = version.Pipeline is null
                ? await AddAsync(version)
                : throw new ConflictException(
                    $"{pipeline.Id} cannot be exported, because its model {step} has become a pipeline."
                );
        }

        var text = PipelineModels.Replace(pipeline.Pipeline!, step => pinned[step]);
        return pipeline with
        {
            Pipeline = text,
            Onnx = await AddFileAsync(Encoding.UTF8.GetBytes(text)),
        };
    }

    private async Task<(ServingPolicy? Policy, ArtifactId? Reference)> CaptureServingAsync(
        ModelVersionSnapshot version,
        List<string> notes
    )
    {
        var model = version.Id.Name;
        if (!Caller.May(context, Permission.Read, ResourceKind.Model, model, ownerOnly: true))
        {
            notes.Add(
                $"The serving policy and drift reference of {version.Id} were left out, because it belongs to another project."
            );
            return default;
        }

        var policy = (await context.Grain<IModelServingGrain>(model).GetAsync(Aborted)).Policy;
        if (PortablePolicy.FindOmitted(policy).ToList() is [_, ..] omitted)
            notes.Add(
                $"These serving settings of '{model}' were left out: {string.Join(", ", omitted)}."
            );

        var json = await references.CaptureAsync(
            version,
            policy.Watch ?? new(),
            dataset => MayRead(ResourceKind.Dataset, dataset),
            notes,
            Aborted
        );
        return (policy, json is null ? null : await AddFileAsync(json));
    }

    private async Task<List<ReportSummary>> ListReportsAsync(
        ModelVersionSnapshot version,
        List<string> notes
    )
    {
        List<ReportSummary> readable = [];
        foreach (
            var report in await context.Grain<IModelReportGrain>($"{version.Id}").ListAsync(Aborted)
        )
        {
            if (version.Lineage.Protects(report.Dataset))
            {
                notes.Add(
                    $"A report on {version.Id} was left out, because it shows rows that the version's privacy guarantee protects."
                );
                continue;
            }

            try
            {
                await ReportAccess.RequireReadAsync(context, report);
                readable.Insert(
                    0,
                    report with
                    {
                        Artifact = await AddReportAsync(report.Artifact),
                    }
                );
            }
            catch (Exception error) when (error is RequestException or AccessRefusedException)
            {
                notes.Add(
                    $"A report on {version.Id} was left out, because its dataset is private or not readable with the exporting key."
                );
            }
        }

        return readable;
    }

    private async Task<ArtifactId> AddReportAsync(ArtifactId stored)
    {
        await using var json = await store.OpenReadAsync(stored, range: null, Aborted);
        var report = await JsonSerializer.DeserializeAsync<ModelReport>(
            json,
            ContractsJson.Options,
            Aborted
        );
        return await AddFileAsync(
            JsonSerializer.SerializeToUtf8Bytes(PortableReport.Of(report!), ContractsJson.Options)
        );
    }

    private async Task<ArtifactId> AddFileAsync(byte[] content)
    {
        var id = ArtifactId.Of(content);
        _generated[id] = folder.NextFile();
        await File.WriteAllBytesAsync(_generated[id], content, Aborted);
        return id;
    }

    private string SuffixOf(ModelVersionId version, ModelVersionId root)
    {
        if (version.Name == root.Name)
            return version == root ? "" : BundleEntry.OriginalSuffix;

        // Without the first prefix, names would grow each time that an imported bundle is exported again.
        string[] prefixes =
        [
            $"{root.Name}-",
            projects.Qualify(projects.OwnerOf(root.Name), ""),
            "",
        ];
        var prefix = prefixes.First(each =>
            version.Name.Length > each.Length
            && version.Name.StartsWith(each, StringComparison.Ordinal)
        );
        return version.Name[prefix.Length..].Replace('.', '-');
    }

    // Advice about aliases, and the notes of an earlier import, apply only to this cluster.
    private static bool IsPortable(string note) =>
        !note.StartsWith(BundleEntry.NotePrefix, StringComparison.Ordinal)
        && !note.Contains("oml model alias", StringComparison.Ordinal);

    private bool MayRead(ResourceKind kind, string name) =>
        Caller.May(context, Permission.Read, kind, name);
}
