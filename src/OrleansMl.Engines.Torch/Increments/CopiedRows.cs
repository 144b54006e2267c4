using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Copies;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Keeps an update from being scored on copies of rows that it or its start version learns, as when a file was appended twice.</summary>
internal static class CopiedRows
{
    private const RowRoles Scored = RowRoles.Validation | RowRoles.Test | RowRoles.EarlierTest;

    /// <summary>Returns the rows without such copies among the held-out ones, and a note; null if there are none.</summary>
    /// <param name="table">The rows, as the model encodes them.</param>
    public static (RefitRows Rows, string Note)? Unscore(
        RefitRows rows,
        SplitTable table,
        ModelPlan model
    )
    {
        if (RowCopies.Find(table, model) is not { Originals: var originals })
            return null;

        var learned = originals
            .Where((_, row) => (rows.Roles[row] & Scored) == RowRoles.None)
            .ToHashSet();
        var copies = Array.FindAll(rows.With(Scored), row => learned.Contains(originals[row]));
        if (copies.Length == 0)
            return null;

        RowRoles[] roles = [.. rows.Roles];
        foreach (var row in copies)
            roles[row] &= ~Scored;
        if (roles.Count(role => role.HasFlag(RowRoles.Test)) < RowSelector.MinTestRows)
            roles = Array.ConvertAll(roles, role =>
                role is RowRoles.EarlierTest ? RowRoles.Test : role
            );
        return (
            rows with
            {
                Roles = roles,
            },
            $"{copies.Length:N0} held-out rows are copies of learned rows, so they score nothing. Check whether a file was appended twice."
        );
    }
}
