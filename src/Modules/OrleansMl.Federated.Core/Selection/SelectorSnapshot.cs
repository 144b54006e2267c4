namespace OrleansMl.Federated.Core.Selection;

/// <summary>A selector's snapshot of open rounds and of recently closed ones whose devices may still call. Always replaced as a whole.</summary>
/// <param name="Revision">The <see cref="OfferBook"/> revision, or −1 if none has arrived.</param>
/// <param name="Closed">Rounds that closed, newest first.</param>
internal sealed record SelectorSnapshot(
    long Revision,
    IReadOnlyList<OpenRound> Open,
    IReadOnlyList<OpenRound> Closed
)
{
    // More than enough for a device to retry an upload. Each round costs a few hundred bytes per device.
    private const int KeptOfJob = 3;
    private const int Kept = 300;

    public static SelectorSnapshot Empty { get; } = new(-1, [], []);

    /// <summary>Builds the next book, preserving the counts of known rounds.</summary>
    public SelectorSnapshot With(OfferBook book, DateTimeOffset now)
    {
        List<OpenRound> open = [.. Open.Where(round => !book.Covers(round.Plan.Job))];
        foreach (var share in book.Offers)
        {
            var round = share.Offer.Round;
            if (Find(Open, round.Job, round.Round) is { } known)
            {
                known.Update(share);
                open.Add(known);
            }
            else
            {
                // A round that seemed closed may have been only briefly absent.
                var back = Find(Closed, round.Job, round.Round);
                back?.Update(share);
                open.Add(back ?? new OpenRound(share));
            }
        }
        foreach (var round in Open)
        {
            if (!open.Contains(round))
                round.Close(now);
        }
        var closed = Open.Where(round => !open.Contains(round))
            .Concat(Closed.Where(round => !open.Contains(round)))
            .GroupBy(round => round.Plan.Job)
            .SelectMany(job => job.OrderByDescending(round => round.Plan.Round).Take(KeptOfJob))
            .OrderByDescending(round => round.Plan.OpenedAt)
            .Take(Kept);
        return new SelectorSnapshot(book.Revision, open, [.. closed]);
    }

    /// <summary>Finds an open or closed round.</summary>
    public OpenRound? Find(string job, int round) =>
        Find(Open, job, round) ?? Find(Closed, job, round);

    /// <summary>The newest round of a job in a list.</summary>
    public static OpenRound? Newest(IReadOnlyList<OpenRound> rounds, string job)
    {
        OpenRound? newest = null;
        for (var i = 0; i < rounds.Count; i++)
        {
            if (rounds[i].Plan.Job == job && !(newest?.Plan.Round >= rounds[i].Plan.Round))
                newest = rounds[i];
        }
        return newest;
    }

    private static OpenRound? Find(IReadOnlyList<OpenRound> rounds, string job, int round)
    {
        for (var i = 0; i < rounds.Count; i++)
        {
            if (rounds[i].Plan.Round == round && rounds[i].Plan.Job == job)
                return rounds[i];
        }
        return null;
    }
}
