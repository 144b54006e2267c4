namespace OrleansMl.Grains.Models;

/// <summary>Keeps the state of a continuously retrained model from growing. The audit log still has every alias move.</summary>
internal static class PurgedHistory
{
    private const int AlwaysKept = 50;

    /// <summary>Removes the older alias moves that concern only purged versions. A retry of such a move fails, since its version is gone.</summary>
    public static ModelState Trim(ModelState state)
    {
        var purged = (state.Deleted ?? [])
            .Except((state.Trashed ?? []).Select(each => each.Version))
            .ToHashSet();
        return state with
        {
            History =
            [
                .. state.History.Where(
                    (change, age) => age < AlwaysKept || Exists(change.From) || Exists(change.To)
                ),
            ],
            Commands =
            [
                .. state.Commands.Where(
                    (command, index) =>
                        index >= state.Commands.Count - AlwaysKept
                        || command.Target is null
                        || Exists(command.Target)
                ),
            ],
        };

        bool Exists(int? version) => version is { } number && !purged.Contains(number);
    }
}
