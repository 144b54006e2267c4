using OrleansMl.Core.Retraining;
using OrleansMl.Services.Flows;

namespace OrleansMl.Services.Retraining;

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
    ) => await RunAsync(call, await cycles.OpenAsync(document.Model, stop), document, stop);
}
