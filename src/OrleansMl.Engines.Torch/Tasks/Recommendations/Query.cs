using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>One user at one time: the strictly earlier events, and the items of that time.</summary>
/// <param name="Start">The position of the time's first event among the user's.</param>
/// <param name="End">The position after its last.</param>
internal sealed record Query(Interactions Events, int User, int Start, int End, Stage Stage)
{
    public double Time => Events.Of(User)[Start].Time;

    /// <summary>The events to predict.</summary>
    public Interaction[] Wanted =>
        Array.FindAll(Events.Of(User)[Start..End].ToArray(), each =>
            each.IsInterest && each.Stage == Stage
        );

    /// <summary>Samples the queries of a stage. The users are in the order of their hashes, so the first ones are a random sample.</summary>
    /// <param name="needsHistory">Whether to skip each user's first time.</param>
    public static List<Query> Sample(Interactions events, Stage stage, int count, bool needsHistory)
    {
        List<Query> queries = [];
        List<Query> own = [];
        for (var user = 0; user < events.Users && queries.Count < count; user++)
        {
            var all = events.Of(user);
            for (int start = 0, end = 0; start < all.Length; start = end)
            {
                var isWanted = false;
                for (; end < all.Length && all[end].Time == all[start].Time; end++)
                    isWanted |= all[end].IsInterest && all[end].Stage == stage;
                if (isWanted && (start > 0 || !needsHistory))
                    own.Add(new(events, user, start, end, stage));
            }
            queries.AddRange(
                own.OrderBy(query => RecommendationEvaluator.SampleKeyOf(query.Time))
                    .Take(RecommendationEvaluator.MaxQueriesPerUser)
            );
            own.Clear();
        }
        return queries;
    }

    /// <summary>Returns the earlier events of interest, and the items that the user has rejected.</summary>
    public (List<(int Item, double Time)> Events, HashSet<int> Rejected) ReadHistory()
    {
        List<(int Item, double Time)> history = [];
        List<(int Item, double Time)> all = [];
        foreach (ref var each in Events.Of(User)[..Start])
        {
            if (each.IsInterest)
                history.Add((each.Item, each.Time));
            if (Events.HasRejections)
                all.Add((each.Item, each.Time));
        }
        HashSet<int> rejected = [.. Histories.FindRejected(history, all)];
        history.RemoveAll(each => rejected.Contains(each.Item));
        return (history, rejected);
    }

    /// <summary>Returns the distinct items of the history, and the rejected ones.</summary>
    public (IReadOnlyList<HistoryItem<int>> Items, HashSet<int> Rejected) Summarize()
    {
        var (history, rejected) = ReadHistory();
        return (
            Histories.Summarize(CollectionsMarshal.AsSpan(history), Comparer<int>.Default),
            rejected
        );
    }
}
