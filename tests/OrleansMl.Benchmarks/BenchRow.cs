using System.Globalization;

namespace OrleansMl.Benchmarks;

/// <param name="Ours">Median; null when it could not be measured.</param>
/// <param name="Peer">Median; null without a peer, or when it could not be measured.</param>
/// <param name="Ratio">Ours / peer, the median over the rounds; null without a peer.</param>
/// <param name="Goal">The pass criterion, as display text.</param>
internal sealed record BenchRow(
    string Name,
    string Unit,
    double? Ours,
    double? Peer,
    double? Ratio,
    string Goal,
    bool Met
)
{
    /// <summary>Our minimum and maximum.</summary>
    public IReadOnlyList<double> OursSpread { get; init; } = [];

    /// <summary>The peer's minimum and maximum.</summary>
    public IReadOnlyList<double> PeerSpread { get; init; } = [];

    public int Rounds { get; init; }

    /// <summary>A caveat, such as why the result is inconclusive.</summary>
    public string Note { get; init; } = "";

    /// <summary>Whether an error ended the measurement.</summary>
    public bool HasCrashed { get; init; }

    /// <summary>A value that has no goal.</summary>
    public static BenchRow Measured(string name, string unit, double ours) =>
        new(name, unit, ours, null, null, "none", Met: true);

    /// <summary>A measurement that needs a program or data that this machine lacks.</summary>
    public static BenchRow Skipped(string name, string reason) =>
        new(name, "", null, null, null, "runs", Met: false) { Note = $"skipped: {reason}" };

    /// <summary>A measurement that ended with an error.</summary>
    public static BenchRow Crashed(string name, Exception error) =>
        new(name, "", null, null, null, "runs", Met: false)
        {
            Note = $"crashed: {error}",
            HasCrashed = true,
        };

    /// <param name="peer">One value per round; empty if the peer could not be started.</param>
    /// <param name="largerIsBetter">Whether ours has to be at least, or else at most, the peer's.</param>
    /// <param name="note">The reason if the peer is missing.</param>
    /// <param name="limit">What the ratio has to reach, or must not exceed.</param>
    public static BenchRow Against(
        string name,
        string unit,
        IReadOnlyList<double> ours,
        IReadOnlyList<double> peer,
        bool largerIsBetter,
        string note = "",
        double limit = 1
    )
    {
        var goal = string.Create(
            CultureInfo.InvariantCulture,
            $"ratio {(largerIsBetter ? '≥' : '≤')} {limit:0.0#}"
        );
        if (peer.Count != ours.Count || ours.Count == 0)
            return new BenchRow(
                name,
                unit,
                ours.Count == 0 ? null : Median(ours),
                peer.Count == 0 ? null : Median(peer),
                null,
                goal,
                Met: false
            )
            {
                Note = $"comparison skipped: {note}",
                Rounds = ours.Count,
            };
        // Both sides of a round ran one after the other, under the same load: their ratio is steadier than the values.
        var ratio = Median([.. ours.Zip(peer, (o, p) => o / p)]);
        return new BenchRow(
            name,
            unit,
            Median(ours),
            Median(peer),
            ratio,
            goal,
            largerIsBetter ? ratio >= limit : ratio <= limit
        )
        {
            OursSpread = [ours.Min(), ours.Max()],
            PeerSpread = [peer.Min(), peer.Max()],
            Rounds = ours.Count,
            Note = note,
        };
    }

    /// <summary>A value that must stay below a limit.</summary>
    public static BenchRow Below(
        string name,
        string unit,
        IReadOnlyList<double> ours,
        double limit,
        string note = ""
    ) =>
        new(
            name,
            unit,
            Median(ours),
            null,
            null,
            string.Create(CultureInfo.InvariantCulture, $"< {limit} {unit}"),
            Median(ours) < limit
        )
        {
            OursSpread = [ours.Min(), ours.Max()],
            Rounds = ours.Count,
            Note = note,
        };

    /// <summary>One measurement that must not exceed a limit, such as the largest difference from a peer's values.</summary>
    public static BenchRow AtMost(string name, string unit, double ours, double limit) =>
        new(name, unit, ours, null, null, FormattableString.Invariant($"≤ {limit}"), ours <= limit);

    /// <summary>One measurement that must reach a limit, such as an accuracy.</summary>
    public static BenchRow AtLeast(string name, string unit, double ours, double limit) =>
        new(name, unit, ours, null, null, FormattableString.Invariant($"≥ {limit}"), ours >= limit);

    public static double Median(IReadOnlyList<double> values)
    {
        var sorted = values.Order().ToArray();
        var middle = sorted.Length / 2;
        return sorted.Length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
