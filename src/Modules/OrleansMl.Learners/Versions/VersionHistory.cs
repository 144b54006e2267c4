using System.Text.Json.Serialization;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>
/// The versions of the shared model on whose residuals a partition's keys were fitted. Keys migrate lazily: each keeps its base version
/// until its next event, and is then shifted along the chain of successors to the current one. Stored as JSON.
/// </summary>
internal sealed class VersionHistory
{
    private const int MaxBaseVersions = 64;

    /// <summary>This many earlier versions keep their random effects' estimates, for a rollback.</summary>
    private const int MaxWithEffects = 4;

    /// <summary>In the order of their last use, so the current one is last.</summary>
    [JsonPropertyName("baselines")]
    public List<BaseVersion> BaseVersions { get; init; } = [];

    /// <summary>The distinct lists of the regression terms' names, which are the columns of a key's design matrix.</summary>
    public List<string[]> Layouts { get; init; } = [];

    /// <summary>For each term whose unit changed, the position from which it has the present one.</summary>
    public Dictionary<string, long> Rescaled { get; init; } = [];

    /// <summary>For each added input, the position before which its absence does not mean a missing value.</summary>
    public Dictionary<string, long> Added { get; init; } = [];

    /// <summary>The negative and the positive class of the keys' log-odds, whichever class a version calls positive.</summary>
    public string[]? Classes { get; set; }

    /// <summary>Whether the keys correct the logarithm of a number, whichever loss a version has.</summary>
    public bool IsLog { get; init; }

    /// <summary>The last version that needed other inputs, for callers that still send those.</summary>
    public BaseVersion? Fallback { get; set; }

    public DateTimeOffset FallbackUsedAt { get; set; }

    /// <summary>The position at which the current base version took over.</summary>
    public long ChangedAt { get; set; }

    internal BaseVersion Current => BaseVersions[^1];

    internal BaseVersion? Previous => BaseVersions is [.., var previous, _] ? previous : null;

    internal int NextId => BaseVersions.Count == 0 ? 0 : BaseVersions.Max(each => each.Id) + 1;

    /// <summary>Samples before this position have an input in another unit.</summary>
    internal long SamplesFrom => Rescaled.Values.DefaultIfEmpty().Max();

    /// <summary>Returns the index of a version's terms. A rescaled term counts as another one.</summary>
    public int AddLayout(IEnumerable<string> terms)
    {
        List<string> names = [];
        foreach (var term in terms)
        {
            var name = Rescaled.TryGetValue(term, out var position) ? $"{term}@{position}" : term;

            // An input may be called "offset".
            names.Add(names.Contains(name) ? $"{name}#{names.Count}" : name);
        }

        if (!Layouts.Exists(names.SequenceEqual))
            Layouts.Add([.. names]);
        return Layouts.FindIndex(names.SequenceEqual);
    }

    /// <summary>Returns a base version, or its successor if it was merged.</summary>
    public BaseVersion Find(int id) =>
        BaseVersions.Where(each => each.Id >= id).MinBy(each => each.Id) ?? Current;

    /// <summary>Composes the shifts along the chain of successors; null unless it leads from the first version to the second.</summary>
    public VersionShift? Between(int from, int to)
    {
        var shift = new VersionShift();
        for (var at = Find(from); at.Id != to; at = Find(at.Next.Value))
        {
            if (at.Next is null)
                return null;
            shift = shift.Then(at.Shift!);
        }
        return shift;
    }

    /// <summary>Makes a version the current one, and links the replaced one to it.</summary>
    /// <param name="effects">The shared estimates of the base version that is replaced.</param>
    public void MoveTo(BaseVersion next, VersionShift shift, MixedEffects effects)
    {
        Current.Next = next.Id;
        Current.Shift = shift;
        Current.Effects = effects;
        BaseVersions.RemoveAll(each => each.Id == next.Id);
        BaseVersions.Add(next with { Next = null, Shift = null, Effects = null });

        var older = BaseVersions.SkipLast(MaxWithEffects + 1).ToList();
        foreach (var baseVersion in older)
            baseVersion.Effects = null;

        // Keys that were stored without a base version belong to the first. They have no samples, and so depend on its shift.
        if (BaseVersions.Count > MaxBaseVersions)
            Merge(
                older
                    .Where(each => each.Id > 0 && each.Id < NextId - 1)
                    .MinBy(each => (each.Shift!.Outcomes is not null, SizeAtMeans(each.Shift)))!
            );
    }

    /// <summary>Returns how much a shift changes the prediction for the mean inputs. Merging the smallest one loses the least.</summary>
    private static double SizeAtMeans(VersionShift shift) =>
        Math.Abs(shift.Slopes.Sum(slope => slope.Value * shift.Means[slope.Key]));

    private void Merge(BaseVersion merged)
    {
        BaseVersions.Remove(merged);
        foreach (var earlier in BaseVersions.Where(each => each.Next == merged.Id))
        {
            earlier.Next = merged.Next;
            earlier.Shift = earlier.Shift!.Then(merged.Shift!);
        }
    }
}
