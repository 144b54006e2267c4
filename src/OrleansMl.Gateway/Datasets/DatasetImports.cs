using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Has files imported as a piece of work, and waits for its end: whoever goes away ends it, and a silo that dies doesn't.</summary>
internal sealed class DatasetImports(
    IGrainFactory grains,
    ILocalSiloDetails here,
    IHostApplicationLifetime lifetime,
    TimeProvider time
)
{
    private static readonly TimeSpan KeepFor = TimeSpan.FromDays(1);

    /// <param name="ask">The files and how to read them.</param>
    /// <param name="by">Who asks.</param>
    /// <param name="tell">Told of progress.</param>
    /// <param name="cancellationToken">The caller went away.</param>
    public async Task<DatasetManifest> ImportAsync(
        ImportSpec ask,
        string by,
        Action<DatasetImportProgress>? tell,
        CancellationToken cancellationToken
    )
    {
        var document = JsonSerializer.Serialize(ask, ContractsJson.Options);
        // A path means a file of this silo alone.
        var silo = ask.Files.Any(file => file.Path is not null) ? here.Name : null;
        // The same files under the same command id are the same work: who repeats a request imports nothing twice.
        var hash = Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(silo + document))
        );
        var work = grains.GetGrain<IWorkGrain>($"{ImportWork.Kind}-{hash[..24]}");
        var spec = new WorkSpec
        {
            Kind = ImportWork.Kind,
            Document = document,
            Inputs = [.. ask.Files.Select(file => file.Artifact).OfType<ArtifactId>()],
            Needs = new WorkNeeds { Silo = silo, NearSilo = silo is null ? here.Name : null },
            SubmittedBy = by,
            KeepFor = KeepFor,
        };
        try
        {
            var seen = await SubmitAsync(work, spec, cancellationToken);
            while (!WorkStateMachine.HasEnded(seen.Phase))
            {
                if (lifetime.ApplicationStopping.IsCancellationRequested)
                    throw new UnavailableException(
                        $"This silo is shutting down. The import continues as task '{seen.Id}'; repeat the same request to wait for it."
                    );
                if (seen.Progress is { } progress)
                    tell?.Invoke(
                        new DatasetImportProgress(
                            progress.Counts.GetValueOrDefault(ImportWork.Rows),
                            progress.Done,
                            progress.Total ?? 0
                        )
                    );
                seen = await AskAsync(() => work.WaitAsync(seen.Revision, cancellationToken));
            }
            if (seen.Phase is not WorkPhase.Succeeded)
                throw WorkError.Of(seen);
            var made = JsonSerializer
                .Deserialize<ImportedDataset>(seen.Result!, ContractsJson.Options)!
                .Dataset;
            return await AskAsync(
                () =>
                    grains
                        .GetGrain<IDatasetGrain>(made.Name)
                        .GetVersionAsync(made.Version, cancellationToken),
                $"Dataset {made} was imported but has since been deleted."
            );
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await AskAsync<WorkSnapshot>(async () =>
                await work.CancelAsync(CancellationToken.None)
            );
            throw;
        }
    }

    /// <summary>The same ask again is the same work; what failed or was cancelled is done anew.</summary>
    private async Task<WorkSnapshot> SubmitAsync(
        IWorkGrain work,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var seen = await AskAsync(async () => await work.SubmitAsync(spec, cancellationToken));
            if (seen.Phase is WorkPhase.Failed or WorkPhase.Cancelled)
                return await work.ResumeAsync(cancellationToken);
            if (!seen.CancelRequested)
                return seen;
            await work.WaitAsync(seen.Revision, cancellationToken);
        }
    }

    private Task<T> AskAsync<T>(
        Func<Task<T?>> ask,
        string gone = "The import task no longer exists."
    )
        where T : class =>
        GrainRetry.CallAsync(
            async () => await ask() ?? throw new NotFoundException(gone),
            time,
            CancellationToken.None
        );
}
