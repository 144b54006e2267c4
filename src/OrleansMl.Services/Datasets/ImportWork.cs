using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets.Parts;
using OrleansMl.Services.Datasets.Sources;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>Imports files into a committed dataset version. Retries repeat only unfinished parts; identical files produce the same version.</summary>
public sealed class ImportWork(
    IGrainFactory grains,
    IDatasetImporter importer,
    ILocalArtifacts artifacts,
    IArtifactStore store,
    Derivations derivations,
    DataValidation validation,
    ImportProtection protection,
    IProjects projects,
    PrivateDatasets privateDatasets,
    TimeProvider time,
    ImportSuppression? suppression = null,
    SourceImport? sources = null,
    IShardMerger? merger = null,
    ImportParts? parts = null
) : IWork<ImportSpec, ImportedDataset>
{
    public const string Kind = "import";

    /// <summary>The progress counter reported in addition to bytes.</summary>
    public const string Rows = "rows";

    private readonly ImportStages _stages = new(
        grains,
        importer,
        validation,
        suppression,
        privateDatasets,
        merger,
        time
    )
    {
        Parts = parts,
    };

    public static WorkTraits Traits =>
        new()
        {
            SubjectPage = "datasets/{subject}",
            CreatesSubject = true,
            DeletedWith = DeletionKinds.Dataset,
            IsLeftover = true,
            ReadOutcome = WorkOutcome.From<ImportedDataset>(result => new($"{result.Dataset}")),
        };

    /// <inheritdoc/>
    public async Task<ImportedDataset> RunAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        if (work.Document.ReadsSource())
            return await sources!.RunAsync(work, _stages, stop);

        var chunks = new UploadedChunks(work.Document.Dataset, store, time);
        var import = work.Document with
        {
            Files = await chunks.JoinAsync(work.Document.Files, stop),
        };
        var joinedAt = time.GetUtcNow();
        try
        {
            return await ImportOrAppendAsync(work, import, stop);
        }
        finally
        {
            await protection.DeleteJoinedAsync(work.Document, import, joinedAt);
        }
    }

    private async Task<ImportedDataset> ImportOrAppendAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        ImportSpec import,
        CancellationToken stop
    )
    {
        if (!import.Options.Append)
            return await RunAsync(work, import, parent: null, stop);

        var grain = grains.GetGrain<IDatasetGrain>(work.Document.Dataset);
        var parent = await FindParentAsync();
        while (true)
        {
            try
            {
                return await RunAsync(work, import, parent, stop);
            }
            catch (ConflictException)
            {
                // A concurrent append or unblock was committed first, so the rows are appended to its version.
                var newest = await FindParentAsync();
                if ((newest.Id, newest.ErasedAt) == (parent.Id, parent.ErasedAt))
                    throw;
                parent = newest;
            }
        }

        Task<DatasetManifest> FindParentAsync() =>
            ImportRequests.FindParentAsync(grain, import.Dataset, privateDatasets, stop);
    }

    private async Task<ImportedDataset> RunAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        ImportSpec import,
        DatasetManifest? parent,
        CancellationToken stop
    )
    {
        var options = work.Document.Options;
        var personalData = await protection.PlanAsync(import, parent, stop);
        var repeats = await _stages.ChooseRepeatsAsync(import, stop);
        var origin = OriginOf(import, personalData, repeats);
        var erased = await _stages.FindErasedAsync(import, stop);
        if (
            origin is not null
            && options.Reuse
            && erased is null
            && parent is null
            && await CommitFoundAsync(work, origin, stop) is { } found
        )
            return found;
        List<IArtifactLease> leases = [];
        DatasetImportResult result;
        try
        {
            List<DatasetSourceFile> files = [];
            Dictionary<string, ArtifactId> uploads = [];
            foreach (var file in import.Files)
            {
                if (file.Artifact is { } upload)
                {
                    leases.Add(await AcquireAsync(file, stop));
                    uploads[leases[^1].Path] = upload;
                }
                files.Add(
                    new DatasetSourceFile(file.Name, file.Path ?? leases[^1].Path)
                    {
                        FirstLine = file.FirstLine,
                    }
                );
            }
            origin = origin is null
                ? null
                : origin with
                {
                    Sources =
                    [
                        .. files.Zip(origin.Files, (file, content) =>
                            Describe(file, content, erased)
                        ),
                    ],
                };
            result = await _stages.ReadAsync(
                ImportRequests.Create(import, files, parent, personalData, erased, repeats) with
                {
                    Parts = parts?.For(work.Id, erased, uploads),
                },
                work,
                stop
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }

        return await _stages.CleanAsync(import, result, parent, erased, stop) is { } clean
            ? await CommitAsync(work, parent, clean, origin, stop)
            : await RunAsync(work, import, parent, stop);
    }

    private static ImportedFile Describe(
        DatasetSourceFile file,
        ArtifactId content,
        ErasedValues? erased
    ) =>
        new()
        {
            Name = erased?.Everywhere.Redact(file.Name) ?? file.Name,
            Content = content,
            Bytes = new FileInfo(file.Path).Length,
        };

    /// <summary>
    /// Computes the version's origin. It includes the reader, since another build may parse the same files differently. Returns null if a
    /// file's content hash is unknown.
    /// </summary>
    private DatasetOrigin? OriginOf(
        ImportSpec spec,
        PersonalDataPlan personalData,
        RepeatHandling repeats
    )
    {
        if (spec.Files.Any(file => file.Artifact is null))
            return null;
        var options = spec.Options with
        {
            CommandId = null,
            Reuse = false,
            PersonalColumns = personalData.Actions.Count > 0 ? personalData.Actions : null,
        };
        return new DatasetOrigin
        {
            Hash = Derivations.HashOf([
                Kind,
                $"{importer.GetType().Module.ModuleVersionId}",
                $"{repeats}",
                JsonSerializer.Serialize(options, ContractsJson.Options),
                .. spec.Files.Select(file => $"{file.Name}/{file.Artifact}"),
                .. spec.DatasetEncoding is { } encoding ? [encoding] : Array.Empty<string>(),
                .. projects.CacheScopeOf(spec.Dataset),
            ]),
            Files = [.. spec.Files.Select(file => file.Artifact!.Value)],
        };
    }

    /// <summary>Commits a version that reuses the rows of an earlier import of the same files. Returns null if no version still has them.</summary>
    private async Task<ImportedDataset?> CommitFoundAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        DatasetOrigin origin,
        CancellationToken stop
    )
    {
        if (await derivations.FindAsync(origin.Hash, stop) is not { } made)
            return null;
        var id = DatasetVersionId.Parse(made.Made[(made.Made.IndexOf('/') + 1)..]);
        var grain = grains.GetGrain<IDatasetGrain>(id.Name);
        var hold = new DatasetHold { Holder = $"work/{work.Id}", Version = id.Version };
        try
        {
            await grain.HoldAsync(hold, stop);
        }
        catch (NotFoundException)
        {
            return null;
        }
        try
        {
            return await grain.DescribeVersionAsync(id.Version, stop) is { Policy: null } there
                ? await CommitAsync(
                    work,
                    parent: null,
                    new DatasetImportResult(
                        there.Schema,
                        there.Shards,
                        there.Splits,
                        there.Statistics,
                        there.Source
                    )
                    {
                        Reading = there.Reading,
                        Form = there.Form,
                        TableVersion = there.Origin?.TableVersion,
                        ImagePacks = there.ImagePacks,
                        PersonalData = there.PersonalData ?? [],
                    },
                    origin with
                    {
                        Sources = there.Origin?.Sources,
                    },
                    stop
                )
                : null;
        }
        finally
        {
            await grain.ReleaseAsync(hold.Holder, CancellationToken.None);
        }
    }

    // The store may hold the bytes only on the silo that received them, so retry until that silo is back.
    private Task<IArtifactLease> AcquireAsync(ImportFile file, CancellationToken stop) =>
        GrainRetry.CallAsync(
            async () =>
            {
                try
                {
                    return await artifacts.AcquireAsync(file.Artifact!.Value, stop);
                }
                catch (ArtifactNotFoundException error)
                {
                    throw new UnavailableException(
                        $"The uploaded file '{file.Name}' cannot be read: {error.Message} If the silo that stores the file stays offline, upload the file again.",
                        error
                    );
                }
            },
            time,
            stop
        );

    private async Task<ImportedDataset> CommitAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        DatasetManifest? parent,
        DatasetImportResult result,
        DatasetOrigin? origin,
        CancellationToken stop
    )
    {
        var commit = await _stages.ValidateAsync(work, parent, result, origin, stop);
        return await _stages.CommitAsync(work.Document.Dataset, commit, stop);
    }
}
