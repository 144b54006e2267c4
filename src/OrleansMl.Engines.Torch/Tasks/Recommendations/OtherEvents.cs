using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Finds out what the events without interest mean: a rejection, such as a low rating, or a step on the way, such as a view.</summary>
internal static class OtherEvents
{
    /// <summary>Hiding the items of other events may cost at most this fraction of the events of interest.</summary>
    private const double MaxHidden = 0.01;

    /// <summary>Returns whether an event without interest rejects its item.</summary>
    public static bool AreRejections(
        Interactions events,
        InterestCondition interest,
        DatasetManifest dataset
    )
    {
        var (all, preceded, followed) = CountChanges(events);

        // People revise ratings now and then. Only if most change is a scale a code for steps, such as 1 for a view and 3 for a purchase.
        var mayPrecede = IsScale(interest, dataset) ? 0.5 : MaxHidden;
        return preceded < mayPrecede * all && followed < 0.5 * all;
    }

    private static bool IsScale(InterestCondition interest, DatasetManifest dataset) =>
        dataset
            .Statistics.SelectMany(split => split.Columns)
            .Any(column => column.Column == interest.Column && column.Maximum - column.Minimum > 1);

    /// <summary>Counts the events of interest, and those whose user's previous or next event with the item has none.</summary>
    private static (long All, long Preceded, long Followed) CountChanges(Interactions events)
    {
        long all = 0;
        long preceded = 0;
        long followed = 0;
        var previous = new bool?[events.Items.Length];
        for (var user = 0; user < events.Users; user++)
        {
            foreach (ref var each in events.Of(user))
            {
                all += each.IsInterest ? 1 : 0;
                preceded += each.IsInterest && previous[each.Item] is false ? 1 : 0;
                followed += !each.IsInterest && previous[each.Item] is true ? 1 : 0;
                previous[each.Item] = each.IsInterest;
            }
            foreach (ref var each in events.Of(user))
                previous[each.Item] = null;
        }
        return (all, preceded, followed);
    }
}
