using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>Submits the import tasks of HTTP requests and grain calls, and reads their results.</summary>
public sealed class ImportTasks(
    IGrainFactory grains,
    IProjects projects,
    ILocalSiloDetails here,
    TimeProvider time,
    Lazy<IChangeEffects>? effects = null
)
{
    private static readonly TimeSpan KeepFor = TimeSpan.FromDays(1);

    /// <summary>Returns the dataset that a task imports into, or null if the task is not an import.</summary>
    public static string? DatasetOf(WorkSnapshot task)
    {
        ArgumentNullException.ThrowIfNull(task);
        return task.Spec.Kind == ImportWork.Kind
            ? JsonSerializer
                .Deserialize<ImportSpec>(task.Spec.Document, ContractsJson.Options)!
                .Dataset
            : null;
    }

    /// <summary>Removes the files' hashes and the row count from the task of an import into a private dataset.</summary>
    public static WorkSnapshot Conceal(WorkSnapshot task)
    {
        var document = new
        {
            dataset = DatasetOf(task),
            files = Array.Empty<string>(),
            options = new { },
        };
        return task with
        {
            Spec = task.Spec with
            {
                Document = JsonSerializer.Serialize(document, ContractsJson.Options),
                Inputs = [],
            },
            Progress = null,
            Result = task.Result is null
                ? null
                : JsonSerializer.Serialize(
                    ResultOf(task) with
                    {
                        Notes = null,
                    },
                    ContractsJson.Options
                ),
        };
    }

    /// <summary>Returns the task of an import. The same files under the same command ID have the same task, so a retry imports nothing twice.</summary>
    public IWorkGrain GetTask(ImportSpec import)
    {
        ArgumentNullException.ThrowIfNull(import);
        var identity = SiloOf(import) + JsonSerializer.Serialize(import, ContractsJson.Options);
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)));
        return grains.GetGrain<IWorkGrain>(
            projects.Qualify(projects.OwnerOf(import.Dataset), $"{ImportWork.Kind}-{hash[..24]}")
        );
    }

    /// <summary>Submits an import, or restarts it if it failed or was cancelled.</summary>
    public async Task<WorkSnapshot> SubmitAsync(
        ImportSpec import,
        string submitter,
        CancellationToken cancellationToken
    )
    {
        var work = GetTask(import);

        var silo = SiloOf(import);
        var spec = new WorkSpec
        {
            Kind = ImportWork.Kind,
            Document = JsonSerializer.Serialize(import, ContractsJson.Options),
            Inputs =
            [
                .. import
                    .Files.SelectMany(file =>
                        file.Artifact is { } whole ? [whole] : file.Chunks ?? []
                    )
                    .Distinct(),
            ],
            Needs = new WorkNeeds { Silo = silo, NearSilo = silo is null ? here.Name : null },
            SubmittedBy = submitter,
            KeepFor = KeepFor,
        };

        while (true)
        {
            var task = await GrainRetry.CallAsync(
                () => work.SubmitAsync(spec, cancellationToken),
                time,
                CancellationToken.None
            );
            if (task.Phase is WorkPhase.Failed or WorkPhase.Cancelled)
                return await work.ResumeAsync(cancellationToken);
            if (!task.CancelRequested || task.Phase is WorkPhase.Succeeded)
                return task;

            await work.WaitAsync(task.Revision, cancellationToken);
        }
    }

    /// <summary>Returns the version that an ended task created, or throws the task's error.</summary>
    public async Task<DatasetSyncResult> GetResultAsync(
        WorkSnapshot task,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(task);
        if (task.Phase is not WorkPhase.Succeeded)
            throw WorkError.Of(task);

        var result = ResultOf(task);
        var version = result.Dataset;
        var dataset = grains.GetGrain<IDatasetGrain>(version.Name);
        var manifest = await GrainRetry.CallAsync(
            () => dataset.DescribeVersionAsync(version.Version, cancellationToken),
            time,
            CancellationToken.None
        )
            ?? throw new NotFoundException(
                $"Dataset {version} was imported but has since been deleted."
            );

        if (effects is not null && result.Notes is null)
            manifest = manifest with
            {
                Effects = await effects.Value.FindAsync(
                    new DatasetChange(manifest),
                    cancellationToken
                ),
            };
        return new DatasetSyncResult
        {
            Manifest = manifest,
            NewRows = result.Notes is null
                ? manifest.AddedAfter(version.Version - 1).Sum(range => range.Rows)
                : 0,
            Notes = result.Notes ?? manifest.Reading,
        };
    }

    private static ImportedDataset ResultOf(WorkSnapshot task) =>
        JsonSerializer.Deserialize<ImportedDataset>(task.Result!, ContractsJson.Options)!;

    // A path names a file on this silo only.
    private string? SiloOf(ImportSpec import) =>
        import.Files.Any(file => file.Path is not null) ? here.Name : null;
}
