using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Retraining.Backtests;
using OrleansMl.Retraining.Core.Backtests;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Retraining;

/// <summary>Replays a table through continuous training in a worker process, on a CPU slot. An interrupted replay starts again.</summary>
internal sealed class BacktestWork(
    SupervisorServices services,
    BacktestPlanner planner,
    BacktestRows rows,
    BacktestCleanup cleanup,
    TrainingEncoders encoders,
    TrainingSlots slots,
    IClusterUpgrade upgrade,
    IProjects projects,
    IGrainFactory grains
)
    : IWork<BacktestDocument, BacktestResult>,
        IDerivedWork<BacktestDocument, BacktestResult>,
        IAcceleratedWork<BacktestDocument>
{
    public static WorkTraits Traits =>
        new()
        {
            KeepsRows = true,
            ReadUploadedColumns = json =>
                JsonSerializer
                    .Deserialize<BacktestResult>(json, ContractsJson.Options)!
                    .UploadedColumns,
            Title = "Backtest",
            ReadOutcome = WorkOutcome.From<BacktestResult>(result => new(result.Model)),
        };

    public static void Register(IServiceCollection services) =>
        services.AddWork<BacktestWork>(BacktestDocument.Kind, options => options.Slots = _ => 0);

    /// <summary>Checks the document, and returns the table followed by the views and their tables.</summary>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        BacktestDocument document,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (await upgrade.IsOpenAsync(cancellationToken))
                throw new ConflictException(
                    "A silo of the previous release cannot run a backtest. Submit it after 'oml upgrade finish'."
                );

            var plan = await planner.PlanAsync(document, pinned: null, cancellationToken);
            if ((await slots.GetPoolAsync(cancellationToken)).Slots.Count == 0)
                throw new ConflictException(
                    "A backtest trains models, but no silo in the cluster has a training slot. Install the package orleansml-training (in a .NET app, OrleansMl.Training) on at least one silo."
                );
            return [LineageNodeIds.Of(plan.Table.Id), .. plan.Views.SelectMany(view => view.Pins)];
        }
        catch (Exception error) when (IsFinal(error))
        {
            await cleanup.PurgeUploadsAsync(document);
            throw;
        }
    }

    /// <summary>Returns false, because a model's settings can change while the inputs stay.</summary>
    public Task<bool> IsReusableAsync(BacktestResult result, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    public Task<string?> ChooseAcceleratorAsync(
        BacktestDocument document,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    ) => Task.FromResult<string?>(Accelerators.Cpu);

    public async Task<BacktestResult> RunAsync(
        WorkContext<BacktestDocument, BacktestResult> work,
        CancellationToken stop
    )
    {
        try
        {
            var result = work.Checkpoint ?? await ReplayAsync(work, stop);
            await cleanup.PurgeUploadsAsync(work.Document);
            return result;
        }
        catch (Exception error)
        {
            if (
                IsFinal(error)
                || (
                    error is OperationCanceledException
                    && await AwaitedWork.IsCancelledAsync(
                        grains.GetGrain<IWorkGrain>(work.Id),
                        services.Time
                    )
                )
            )
                await cleanup.PurgeUploadsAsync(work.Document);
            throw;
        }
    }

    private static bool IsFinal(Exception error) =>
        error is InvalidInputException or NotFoundException or ConflictException;

    private async Task<BacktestResult> ReplayAsync(
        WorkContext<BacktestDocument, BacktestResult> work,
        CancellationToken stop
    )
    {
        var table = DatasetReference.Parse(work.MadeOf[0].Split('/')[1]);
        var plan = await GrainRetry.CallAsync(
            () => planner.PlanAsync(work.Document, table, stop),
            services.Time,
            stop
        );
        projects.Require(work.Id, work.Document.GetInputUses(plan.Config));

        using var slot = new SlotSession(services, work.Slots[0], work.Id, work.Attempt, stop);
        var outcome = await slot.RunAsync(await CreateJobAsync(plan, slot, stop), progress =>
            work.ReportAsync(progress.Step, progress.TotalSteps, "rows")
        );
        var result = outcome.Result with
        {
            TaskId = work.Id,
            Model = plan.Config.Model,
            Dataset = $"{plan.Table.Id}",
            UploadedColumns = plan.ListUploadedColumns(),
            Verdict = BacktestVerdict.Of(outcome.Result),
        };

        await using (var file = File.OpenRead(outcome.RowsPath))
            await work.StoreAsync(BacktestResult.RowsFile, file);
        using var page = new MemoryStream(
            Encoding.UTF8.GetBytes(BacktestReport.RenderPage(result))
        );
        await work.StoreAsync(BacktestResult.PlotFile, page);

        // Once the uploads are purged, a later attempt could not replay them.
        await work.ReportAsync(result.Total.Rows, result.Total.Rows, "rows", result);
        return result;
    }

    private async Task<BacktestJob> CreateJobAsync(
        BacktestPlan plan,
        SlotSession slot,
        CancellationToken stop
    )
    {
        var stored = await slot.Files.FetchShardsAsync(plan.Table);
        var (dataset, paths) = await rows.JoinAsync(plan, stored, slot.Scratch, stop);
        var config = await rows.ChooseModelTypeAsync(plan.Config, dataset, paths, stop);
        return new()
        {
            Settings = plan.Settings,
            Training = new TrainingJob
            {
                Config = config.Source,
                Dataset = dataset,
                ShardPaths = paths,
                Encoders = await slot.Files.FetchAsync(
                    await encoders.PinAsync(config.EncoderReferences, stop)
                ),
                EmbeddingCacheDirectory = services.Directories.Embeddings,
                EmbeddingCacheBytes = services.Options.EmbeddingCacheBytes,
            },
        };
    }
}
