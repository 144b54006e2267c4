using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Flows;

/// <summary>Returns the latest version if nothing is new, so that later steps reuse their cached results.</summary>
internal sealed class SyncStep(IGrainFactory grains, ImportTasks imports, TimeProvider time)
    : DocumentStep<SyncStepDocument>
{
    private const int MaxNotes = 5;

    public override string Name => "sync";

    public override StepData Data => StepData.Fetched;

    public override IReadOnlyList<string> ResultFields => ["dataset", "rows", "newRows"];

    public override string GetExecutionId(string id) => $"work/{id}";

    public override Task CancelAsync(string id) =>
        AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(id), time);

    protected override void Check(SyncStepDocument document) => document.ToImport();

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        SyncStepDocument document,
        CancellationToken stop
    )
    {
        var spec = new WorkSpec
        {
            Kind = ImportWork.Kind,
            Document = JsonSerializer.Serialize(document.ToImport(), ContractsJson.Options),
            SubmittedBy = call.By,
        };
        var task = await AwaitedWork.DoAsync(
            grains.GetGrain<IWorkGrain>(call.Id),
            spec,
            time,
            stop
        );
        if (task.Phase is not WorkPhase.Succeeded)
            throw new InvalidInputException(task.Error ?? "the sync was cancelled");

        var sync = await imports.GetResultAsync(task, stop);
        var value = new
        {
            Dataset = sync.Manifest.Id,
            sync.Manifest.Rows,
            sync.NewRows,
        };
        var blocking = sync
            .Manifest.Anomalies.Where(anomaly => anomaly.Blocks && sync.NewRows > 0)
            .Select(anomaly => anomaly.Text)
            .Take(MaxNotes)
            .ToList();
        var warnings = sync
            .Notes.Where(note => note.StartsWith("warning: ", StringComparison.Ordinal))
            .Take(MaxNotes);

        return new StepResult(
            JsonSerializer.SerializeToElement(value, ContractsJson.Options),
            GetExecutionId(task.Id),
            IsCached: sync.NewRows == 0,
            Refusal: blocking.Count == 0 ? null : string.Join("; ", blocking)
        )
        {
            Note = string.Join(
                "; ",
                warnings.Prepend(
                    sync.NewRows == 0 ? "no new rows" : Plurals.Count(sync.NewRows, "new row")
                )
            ),
        };
    }
}
