using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Screening;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Screening;

/// <summary>Ranks the rows of a dataset version in a child task on a compute slot, and saves the version without the flagged rows on request.</summary>
public sealed class ScreeningWork(
    IGrainFactory grains,
    IArtifactStore store,
    CleanedDatasets cleaned,
    TrainingEncoders encoders,
    TrainingSlots slots,
    IProjects projects,
    TimeProvider time
) : IWork<ScreeningDocument, ScreeningResult>, IDerivedWork<ScreeningDocument, ScreeningResult>
{
    public static WorkTraits Traits =>
        new() { KeepsRows = true, SubjectPage = "datasets/{subject}" };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        ScreeningDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var reference = DatasetReference.Parse(document.Dataset);
        if (document.SaveAs is { } name)
            await RequireReplaceableAsync(name, reference.Name, cancellationToken);

        var dataset = await GetAsync(reference, cancellationToken);
        var job = await JobOfAsync(document, dataset.Id, document.Encoder, cancellationToken);
        await encoders.UseAsync(
            job.Encoder is null ? [] : [job.Encoder],
            files => Task.FromResult(ScreeningPlan.Create(dataset, job, files)),
            cancellationToken
        );
        if ((await slots.GetPoolAsync(cancellationToken)).Slots.Count == 0)
            throw new ConflictException(
                "Screening trains models, but no silo in the cluster has a training slot. Install the package orleansml-training (in a .NET app, OrleansMl.Training) on at least one silo."
            );
        return InputsOf(job);
    }

    /// <inheritdoc/>
    public async Task<bool> IsReusableAsync(
        ScreeningResult result,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(result);

        // The caller will train on the dataset's latest version.
        return result.Saved is not { } saved
            || (await grains.GetGrain<IDatasetGrain>(saved.Name).GetAsync(cancellationToken))
                ?.Latest
                ?.Id == saved;
    }

    /// <inheritdoc/>
    public async Task<ScreeningResult> RunAsync(
        WorkContext<ScreeningDocument, ScreeningResult> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var id = DatasetVersionId.Parse(work.MadeOf[0].Split('/')[1], CultureInfo.InvariantCulture);
        var encoder = work.MadeOf is [_, var model] ? model.Split('/')[1] : null;
        var done = await RankAsync(
            work.Id,
            await GrainRetry.CallAsync(
                () => JobOfAsync(work.Document, id, encoder, stop),
                time,
                stop
            ),
            progress => work.ReportAsync(progress),
            stop
        );
        var result = JsonSerializer.Deserialize<ScreeningResult>(
            done.Result!,
            ContractsJson.Options
        )!;
        await using (var rows = await OpenAsync(done, ScreeningResult.RowsFile, stop))
            await work.StoreAsync(ScreeningResult.RowsFile, rows);
        if (work.Document.SaveAs is not { } name)
            return result;

        await using var file = await OpenAsync(done, ScreeningJob.RemovedFile, stop);
        var removed = (
            await JsonSerializer.DeserializeAsync<HashSet<long>>(file, cancellationToken: stop)
        )!;
        var source = await GrainRetry.CallAsync(
            () => GetAsync(new(id.Name, id.Version), stop),
            time,
            stop
        );
        var saved = await cleaned.SaveAsync(
            source,
            removed,
            name,
            $"screen-{Derivations.HashOf(work.Id, id.ToString())[..32]}",
            stop
        );

        var kept = result.Mislabeled + result.Poisoned - removed.Count;
        var note =
            kept == 0
                ? ""
                : $" The saved dataset keeps {kept:N0} flagged rows that are in the validation and test splits. Removing difficult rows from those splits would inflate every score.";
        return result with
        {
            Saved = saved.Id,
            Notes =
            [
                .. result.Notes,
                $"{saved.Id} has {removed.Count:N0} fewer rows than {id}.{note}",
            ],
        };
    }

    /// <summary>Returns the lineage inputs of a job: its dataset version, followed by its encoder if it has one.</summary>
    public static IReadOnlyList<string> InputsOf(ScreeningJob job) =>
        job.Encoder is { } encoder
            ? [LineageNodeIds.Of(job.Dataset), LineageNodeIds.Of(encoder.Version)]
            : [LineageNodeIds.Of(job.Dataset)];

    private async Task<ScreeningJob> JobOfAsync(
        ScreeningDocument document,
        DatasetVersionId dataset,
        string? encoder,
        CancellationToken cancellationToken
    ) =>
        new(dataset, document.Target, document.Except, document.MinScore)
        {
            Encoder = encoder is null
                ? null
                : (await encoders.PinAsync([encoder], cancellationToken))[0],
        };

    private async Task RequireReplaceableAsync(
        string name,
        string source,
        CancellationToken cancellationToken
    )
    {
        var existing = await grains.GetGrain<IDatasetGrain>(name).GetAsync(cancellationToken);
        if (
            name == source
            || (existing is not null && existing.Latest?.Origin?.ScreenedFrom is null)
        )
            throw new InvalidInputException(
                $"save_as: saving the cleaned rows would replace the dataset '{name}', which contains other data. Choose another name."
            );
    }

    private async Task<WorkSnapshot> RankAsync(
        string parent,
        ScreeningJob job,
        Func<WorkProgress, Task> report,
        CancellationToken stop
    )
    {
        var spec = new WorkSpec
        {
            Kind = ScreeningJob.Kind,
            Document = JsonSerializer.Serialize(job, ContractsJson.Options),
            Needs = new WorkNeeds { Accelerator = Accelerators.Cpu },
            KeepFor = TimeSpan.FromDays(1),
            SubmittedBy = $"screen/{parent}",
        };
        var child = grains.GetGrain<IWorkGrain>(
            projects.Qualify(
                projects.OwnerOf(parent),
                $"{ScreeningJob.Kind}-{Derivations.HashOf(parent, spec.Document)[..24]}"
            )
        );
        try
        {
            // A resumed parent finds the child that made it fail.
            if (
                await GrainRetry.CallAsync(() => child.GetAsync(stop), time, stop) is
                { Phase: WorkPhase.Failed }
            )
                await AwaitedWork.StartAsync(child.ResumeAsync, stop);

            var done = await AwaitedWork.DoAsync(child, spec, report, time, stop);
            return done.Phase is WorkPhase.Succeeded
                ? done
                : throw new InvalidInputException(
                    done.Error ?? $"Task {done.Id}, which ranks the rows, was cancelled."
                );
        }
        catch (OperationCanceledException)
        {
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(parent), time))
                await AwaitedWork.CancelAsync(child, time);
            throw;
        }
    }

    private Task<Stream> OpenAsync(WorkSnapshot work, string name, CancellationToken stop) =>
        store.OpenReadAsync(
            work.Files.Single(file => file.Name == name).Artifact,
            range: null,
            stop
        );

    private async Task<DatasetManifest> GetAsync(
        DatasetReference reference,
        CancellationToken cancellationToken
    ) =>
        await grains
            .GetGrain<IDatasetGrain>(reference.Name)
            .GetVersionAsync(reference.Version, cancellationToken)
        ?? throw new NotFoundException($"Dataset version {reference} was not found.");
}
