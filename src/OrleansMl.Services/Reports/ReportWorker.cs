using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Reports;

/// <summary>Runs each analysis of a report as a child task on a compute slot. A later attempt of the report finds the finished ones.</summary>
internal sealed class ReportWorker(
    string report,
    ReportSubject subject,
    ComputeRequest? compute,
    IGrainFactory grains,
    IArtifactStore store,
    IProjects projects,
    TimeProvider time,
    CancellationToken stop
) : IReportWorker
{
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    // Sections run on a dedicated thread, so blocking it starves nothing.
    public TResult Run<TRequest, TResult>(string analysis, TRequest request)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(request, ContractsJson.Options);
        return JsonSerializer.Deserialize<TResult>(
            RunAsync(analysis, json).GetAwaiter().GetResult(),
            ContractsJson.Options
        )!;
    }

    private async Task<byte[]> RunAsync(string analysis, byte[] request)
    {
        using var content = new MemoryStream(request);
        var input = (await store.PutAsync(content, stop)).Id;
        var version = subject.Version;

        // An import has no configuration to plan, and the dataset that it names may be gone.
        var planned = version.Lineage.Config is null ? null : version.Lineage.Dataset;
        var document = new AnalysisDocument(
            version.Id,
            planned ?? subject.Dataset!.Id,
            analysis,
            input
        );
        var spec = new WorkSpec
        {
            Kind = AnalysisDocument.Kind,
            Document = JsonSerializer.Serialize(document, ContractsJson.Options),
            Needs = GetNeeds(TrainedVersion.Of(version).Config, compute?.Accelerator),
            Inputs = [input],
            KeepFor = Retention,
            SubmittedBy = $"report/{report}",
        };

        var id = projects.Qualify(
            projects.OwnerOf(report),
            $"analysis-{Derivations.HashOf(report, spec.Document)[..24]}"
        );
        var done = await WaitAsync(grains.GetGrain<IWorkGrain>(id), spec);
        if (done.Phase is not WorkPhase.Succeeded)
            throw new InvalidOperationException(
                $"The analysis '{analysis}' (task {id}) {(done.Error is { } error ? $"failed: {error}" : "was cancelled.")}"
            );

        await using var file = await store.OpenReadAsync(
            done.Files.Single().Artifact,
            range: null,
            stop
        );
        using var result = new MemoryStream();
        await file.CopyToAsync(result, stop);
        return result.ToArray();
    }

    /// <summary>By default, a model that was trained on a GPU prefers one, but its report must not wait for GPUs that the cluster no longer has.</summary>
    internal static WorkNeeds GetNeeds(TrainingConfig? config, string? requested)
    {
        if (config is null)
            return new WorkNeeds { Accelerator = requested ?? Accelerators.Cpu };

        var preferred =
            config.Compute.Accelerator == Accelerators.Cpu ? Accelerators.Cpu : Accelerators.Auto;
        return new WorkNeeds
        {
            Accelerator = config.HasNetwork() ? requested ?? preferred : Accelerators.Cpu,
            Labels = config.Compute.Labels,
        };
    }

    private async Task<WorkSnapshot> WaitAsync(IWorkGrain child, WorkSpec spec)
    {
        try
        {
            return await AwaitedWork.DoAsync(child, spec, time, stop);
        }
        catch (OperationCanceledException)
        {
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(report), time))
                await AwaitedWork.CancelAsync(child, time);
            throw;
        }
    }
}
