using System.Text.Json;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Training.Online;

/// <summary>Keeps events that were written for an earlier version from a retrained one, which would learn to do without its new columns.</summary>
internal static class EventColumns
{
    /// <summary>Returns the events that have all new columns, and the state that counts the others.</summary>
    public static (OnlineState Next, IReadOnlyList<LoggedEvent> Complete) Filter(
        OnlineState state,
        IReadOnlyList<LoggedEvent> events
    )
    {
        if (state.NewColumns.Count == 0)
            return (state, events);

        List<LoggedEvent> complete = [];
        string? lacking = null;
        foreach (var logged in events)
        {
            using var document = JsonColumns.Parse(logged.Message.Data.ToArray());
            var row = document.RootElement;
            var present = state
                .NewColumns.Where(column =>
                    row.ValueKind is JsonValueKind.Object && row.TryGetProperty(column, out _)
                )
                .ToList();
            lacking = state.NewColumns.Except(present).FirstOrDefault();
            if (lacking is null)
                complete.Add(logged);
            if (present.Intersect(state.NullableColumns).ToList() is [_, ..] arrived)
                state = state with { NewColumns = [.. state.NewColumns.Except(arrived)] };
        }

        if (complete.Count == 0 && lacking is not null)
            state = state with
            {
                EventProblem =
                    $"The events lack the column '{lacking}', which the retrained version needs, so they are skipped. Add the column to the events, or roll the model back.",
            };
        return (
            state with
            {
                IncompleteEvents = state.IncompleteEvents + events.Count - complete.Count,
            },
            complete
        );
    }
}
