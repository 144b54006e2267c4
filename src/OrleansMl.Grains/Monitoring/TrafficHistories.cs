using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Keeps the histories of requests in a model's monitoring state.</summary>
internal static class TrafficHistories
{
    // A rollout between versions with different inputs needs both.
    private const int MaxHistories = 2;

    public static TrafficHistory? Find(ModelWatchState state, SamplePlan plan) =>
        Array.Find(state.Histories, history => history.Layout == plan.Layout);

    /// <summary>Checks whether an input is checked for incidents. One that never had a value is left to the rule on missing values.</summary>
    public static bool IsChecked(ModelWatchState state, SamplePlan? plan, string? input) =>
        plan is not null
        && plan.Inputs.Index()
            .Any(each =>
                (each.Item.Matrix ?? each.Item.Tensor.Name) == input
                && (
                    plan.Dataset is not null
                    || each.Item.Summary is not null
                    || Find(state, plan)?.HasValues(each.Index) is true
                )
            );

    /// <summary>Adds a window that has been checked.</summary>
    /// <param name="alerts">The version's active alerts on inputs.</param>
    /// <returns>Null as the inputs if the history has begun again, which ends the alerts.</returns>
    public static (ModelWatchState State, InputWatchState? Inputs) Add(
        ModelWatchState state,
        SamplePlan plan,
        InputWatchState inputs,
        InputSample window,
        IReadOnlyList<AlertSnapshot> alerts
    )
    {
        var learning = new TrafficLearning(plan);
        var before = Find(state, plan) ?? learning.Begin();
        var (history, intake) = learning.Add(before, inputs.Intake ?? new(), window, alerts);

        // The first block goes only if it was faulty, and the detector has then taken that fault for normal too.
        if (
            before.Blocks is [var first, ..]
            && history.Blocks[0].Number != first.Number
            && alerts.Count == 0
        )
            inputs = inputs with
            {
                ShortBlocks = inputs.ShortBlocks with { Memory = null },
                LongBlocks = inputs.LongBlocks with { Memory = null },
            };

        var isOutlasted = learning.IsOutlasted(history, intake, alerts);
        var others = state.Histories.Where(each => each.Layout != plan.Layout);
        return (
            state with
            {
                Histories =
                [
                    .. others.TakeLast(MaxHistories - 1),
                    isOutlasted ? learning.Begin() : history,
                ],
            },
            isOutlasted ? null : inputs with { Intake = intake }
        );
    }
}
