using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Steps;

/// <summary>A step of a model that learns from outcomes.</summary>
internal abstract class CycleStep<TDocument>(Cycles cycles, TimeProvider time)
    : RetrainingStep<TDocument>(time)
    where TDocument : CycleStepDocument
{
    protected Cycles Cycles => cycles;

    protected abstract Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        TDocument document,
        CancellationToken stop
    );

    protected sealed override async Task<StepResult> AttemptAsync(
        StepCall call,
        TDocument document,
        CancellationToken stop
    )
    {
        var cycle = await cycles.OpenAsync(document.Model, stop);
        var result = await RunAsync(call, cycle, document, stop);
        if (Name is RetrainingFlow.Update && cycle.State.Progress.Failures > 0)
            await cycles.ChangeAlertsAsync(cycle.Model, FailedUpdates.Clear, stop);
        return result;
    }

    protected override async Task RecordFailureAsync(
        string model,
        Exception error,
        CancellationToken stop
    )
    {
        if (await cycles.FindPolicyAsync(model, stop) is null)
            return;

        var (_, served) = await cycles.FindServedAsync(model, stop);
        await cycles.ChangeAlertsAsync(
            model,
            state =>
                state with
                {
                    Progress = FailedUpdates.Record(
                        state.Progress,
                        served.Id,
                        error.Message,
                        Time.GetUtcNow()
                    ),
                },
            stop
        );
    }
}
