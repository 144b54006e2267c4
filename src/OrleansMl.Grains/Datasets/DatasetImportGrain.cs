using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Datasets;

/// <summary>Stateless entry point through which Orleans clients upload files and submit the same import task as the gateway.</summary>
[GrainType("dataset-import")]
[StatelessWorker]
[Reentrant]
internal sealed class DatasetImportGrain(
    ImportTasks imports,
    IArtifactStore store,
    ProjectStorage storage,
    IOptions<DatasetOptions> limits,
    IConnections connections,
    IProjects projects,
    TimeProvider time
) : Grain, IDatasetImportGrain, IDatasetSourceGrain
{
    private string Dataset => this.GetPrimaryKeyString();

    private UploadedChunks Chunks => new(Dataset, store, time);

    public async Task<ArtifactId> UploadAsync(
        ReadOnlyMemory<byte> chunk,
        CancellationToken cancellationToken
    )
    {
        RequireValidName();
        await storage.RequireFreeSpaceAsync(Dataset, cancellationToken);
        ChangeNotes.Add($"{chunk.Length} bytes");
        return await Chunks.PutAsync(chunk, cancellationToken);
    }

    public async Task<DatasetImportStatus> SubmitAsync(
        IReadOnlyList<UploadedFile> files,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    )
    {
        RequireValidName();
        Check(files);
        Check(options);

        var import = new ImportSpec
        {
            Dataset = Dataset,
            Files =
            [
                .. files.Select(file => new ImportFile(file.Name, null, null)
                {
                    Chunks = file.Chunks,
                }),
            ],
            Options = options,
        };
        try
        {
            await Chunks.RequireAsync(files.SelectMany(file => file.Chunks), cancellationToken);
        }
        catch (InvalidInputException)
        {
            // An import deletes its chunks when it ends, and a repeated call must still get its result or error.
            if (await imports.GetTask(import).GetAsync(cancellationToken) is { } earlier)
                return await DescribeAsync(earlier, cancellationToken);
            throw;
        }

        var task = await imports.SubmitAsync(import, ChangeNotes.CallerOr(""), cancellationToken);
        ChangeNotes.Add($"task {task.Id}");
        return await DescribeAsync(task, cancellationToken);
    }

    public Task<IReadOnlyList<ConnectionSummary>> ListConnectionsAsync(
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<ConnectionSummary>>(
            connections.List().Where(each => each.Project == projects.OwnerOf(Dataset)).ToList()
        );

    public Task<DatasetImportStatus> SubmitImportAsync(
        DatasetSource source,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    ) => SubmitSourceAsync(ImportSpec.ForSource(Dataset, source, options), cancellationToken);

    public Task<DatasetImportStatus> SubmitSyncAsync(
        DatasetSyncRequest request,
        CancellationToken cancellationToken
    ) => SubmitSourceAsync(ImportSpec.ForSync(Dataset, request ?? new()), cancellationToken);

    public async Task<DatasetImportStatus> WaitAsync(
        string taskId,
        long seen,
        CancellationToken cancellationToken
    )
    {
        if (!ResourceName.IsValid(taskId))
            throw Missing();

        // The caller is authorized for this dataset only, so even the timing of other tasks' changes must stay hidden.
        var work = GrainFactory.GetGrain<IWorkGrain>(taskId);
        var task = await work.GetAsync(cancellationToken);
        if (task is null || ImportTasks.DatasetOf(task) != Dataset)
            throw Missing();

        if (task.Revision == seen && !WorkStateMachine.HasEnded(task.Phase))
            task = await work.WaitAsync(seen, cancellationToken) ?? throw Missing();
        return await DescribeAsync(task, cancellationToken);

        NotFoundException Missing() => new($"Dataset '{Dataset}' has no import task '{taskId}'.");
    }

    private async Task<DatasetImportStatus> SubmitSourceAsync(
        ImportSpec import,
        CancellationToken cancellationToken
    )
    {
        RequireValidName();
        Check(import.Options);
        await storage.RequireFreeSpaceAsync(Dataset, cancellationToken);

        var task = await imports.SubmitAsync(import, ChangeNotes.CallerOr(""), cancellationToken);
        ChangeNotes.Add($"task {task.Id}");
        return await DescribeAsync(task, cancellationToken);
    }

    private async Task<DatasetImportStatus> DescribeAsync(
        WorkSnapshot task,
        CancellationToken cancellationToken
    )
    {
        var result = WorkStateMachine.HasEnded(task.Phase)
            ? await imports.GetResultAsync(task, cancellationToken)
            : null;
        return new DatasetImportStatus
        {
            TaskId = task.Id,
            Revision = task.Revision,
            Progress = task.Progress,
            Manifest = result?.Manifest,
            NewRows = result?.NewRows ?? 0,
            Notes = result?.Notes,
        };
    }

    private void RequireValidName()
    {
        if (!ResourceName.IsValid(Dataset))
            throw new InvalidInputException(
                $"'{Dataset}' is not a valid dataset name: expected 1 to {ResourceName.MaxLength} characters (lower-case letters, digits, '.', '_' and '-'), beginning with a letter or digit."
            );
    }

    private void Check(IReadOnlyList<UploadedFile>? files)
    {
        UploadedChunks.Check(files);

        var chunks = files.Sum(file => file.Chunks.Count);
        var limit = limits.Value.MaxImportChunks;
        if (chunks > limit)
            throw new InvalidInputException(
                $"The files were uploaded in {chunks} chunks, but the limit is {limit} ({DatasetOptions.Section}:{nameof(DatasetOptions.MaxImportChunks)}). Use larger chunks, or import over HTTP. You can also import part of the data and append the rest."
            );
    }

    private static void Check(DatasetImportOptions? options)
    {
        CommandIds.Check(options?.CommandId);
        foreach (var (column, kind) in options!.ColumnKinds ?? new Dictionary<string, ColumnKind>())
        {
            if (!Enum.IsDefined(kind))
                throw new InvalidInputException(
                    $"Column '{column}': expected one of the types {string.Join(", ", Enum.GetNames<ColumnKind>())}, got {kind}."
                );
        }
    }
}
