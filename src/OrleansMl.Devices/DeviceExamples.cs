using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;

namespace OrleansMl.Devices;

/// <summary>The examples that a device has for one round.</summary>
internal sealed record DeviceExamples(
    IReadOnlyList<IReadOnlyDictionary<string, object?>> Training,
    IReadOnlyList<IReadOnlyDictionary<string, object?>> HeldOut
)
{
    /// <summary>The capabilities that depend on which examples there are.</summary>
    public IReadOnlyList<string> Capabilities =>
        HeldOut.Count == 0 ? []
        : Training.Count == 0 ? ["evaluation", "measure_only"]
        : ["evaluation"];

    /// <summary>Trains or evaluates on the calling thread, as the task's plan says.</summary>
    public LocalUpdate Run(GraphModel model, LocalTask task, Interruption interruption) =>
        task.Plan.Measure is null
            ? new GraphTrainer(model, Training, task, interruption).Run()
            : GraphScoring.Run(model, HeldOut, task, interruption);

    /// <summary>Like <see cref="Run"/>, but skips the examples that do not fit, and continues the work of earlier wake-ups.</summary>
    public LocalUpdate Continue(
        GraphModel model,
        LocalTask task,
        TaskCheckpoint checkpoint,
        Interruption interruption
    )
    {
        var wereChecked = checkpoint.Progress.Rows is not null;
        try
        {
            var trains = task.Plan.Measure is null;
            var usable = new UsableExamples(
                model,
                trains ? Training : HeldOut,
                checkpoint,
                interruption
            );
            var update = trains
                ? new GraphTrainer(model, usable, task, interruption)
                {
                    Checkpoint = checkpoint,
                }.Run()
                : GraphScoring.Run(model, usable, task, interruption);
            return update with { Skipped = usable.Skipped };
        }
        catch (InvalidInputException) when (wereChecked)
        {
            // The app has replaced examples since an earlier wake-up checked them.
            checkpoint.Progress.Rows = null;
            return Continue(model, task, checkpoint, interruption);
        }
        catch (OperationCanceledException)
        {
            checkpoint.Save();
            throw;
        }
    }
}
