using OrleansMl.Contracts.Training;

namespace OrleansMl.Console.Home;

/// <summary>A compute slot in the overview.</summary>
/// <param name="Name">Its name within its silo, such as <c>cpu:0</c>.</param>
/// <param name="IsBusy">Whether a task holds it.</param>
/// <param name="Href">The page of that task; null if the viewer may not see it.</param>
/// <param name="Problem">The reason why it accepts no tasks; null if it does.</param>
/// <param name="IsDraining">Whether its silo is about to stop.</param>
public sealed record SlotRow(
    string Name,
    bool IsBusy,
    string? Href,
    string? Problem,
    bool IsDraining
)
{
    internal static SlotRow Of(SlotSnapshot slot)
    {
        var href = slot switch
        {
            { Run: { } run } => $"runs/{run}",
            { Work: { } task } => $"work/{task}",
            _ => null,
        };

        // A slot whose task the viewer may not see has only an attempt number.
        var isBusy = href is not null || slot.Attempt > 0;
        return new(slot.Slot.Split('/', 2)[^1], isBusy, href, slot.Problem, slot.Draining);
    }
}
