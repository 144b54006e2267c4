using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets.Copies;

/// <summary>
/// The search for duplicates of runs before <see cref="Core.Training.Configuration.DefaultsRevisions.RepeatedRows"/>, which must resume
/// with the same rows and folds. Later runs use <see cref="CopySearch"/>.
/// </summary>
internal sealed class IdenticalInputs
{
    /// <summary>With fewer distinct rows, the table counts as one with few combinations.</summary>
    private const int MinDistinct = 20;

    /// <summary>From this many distinct rows, a model can interpolate between the values of a numeric input.</summary>
    private const int ManyDistinct = 50;

    /// <summary>Equal rows are no coincidence if the columns allow this many times more combinations than occur.</summary>
    private const double Sparsity = 10;

    private IdenticalInputs(int[] first, bool areCopies)
    {
        First = first;
        AreCopies = areCopies;
    }

    /// <summary>For each row, the first row with the same inputs.</summary>
    public int[] First { get; }

    /// <summary>Whether the targets repeat too, so that a model would be rewarded for memorizing.</summary>
    public bool AreCopies { get; }

    /// <summary>Finds the duplicates; null if there are none, or if equal inputs are expected in this table.</summary>
    public static IdenticalInputs? Find(SplitTable table, ModelPlan plan)
    {
        var seen = new HashSet<int>(new InputComparer(table));
        var first = new int[table.Rows];
        for (var row = 0; row < table.Rows; row++)
        {
            if (seen.Add(row))
                first[row] = row;
            else
                seen.TryGetValue(row, out first[row]);
        }
        if (seen.Count == table.Rows || seen.Count < MinDistinct || table.Targets.Count == 0)
            return null;

        var agreement = Agreement(table, first);
        if (IsSparse(table, seen))
        {
            var areCopies = agreement >= 0.5;
            // Without repeated targets, only small sets of equal rows can be kept together without bias.
            return areCopies || seen.Count * 2 >= table.Rows
                ? new IdenticalInputs(first, areCopies)
                : null;
        }

        var hasNumbers = plan.Inputs.Any(input =>
            input.Transform is NumberTransform or DateTransform
        );
        return hasNumbers && seen.Count >= ManyDistinct && agreement >= 0.9
            ? new IdenticalInputs(first, areCopies: true)
            : null;
    }

    /// <summary>Returns Cohen's kappa between the targets of consecutive rows with equal inputs: 0 by chance, 1 for copies.</summary>
    private static double Agreement(SplitTable table, int[] first)
    {
        var targets = Enumerable
            .Range(0, table.Rows)
            .Select(row => TargetsOf(table, row))
            .ToArray();
        var previous = new int[table.Rows];
        var pairs = 0;
        var equal = 0;
        for (var row = 0; row < table.Rows; row++)
        {
            if (first[row] != row)
            {
                pairs++;
                if (targets[row] == targets[previous[first[row]]])
                    equal++;
            }
            previous[first[row]] = row;
        }

        var probability = MatchProbability(targets);
        return probability >= 1 ? 0 : (((double)equal / pairs) - probability) / (1 - probability);
    }

    private static ulong TargetsOf(SplitTable table, int row)
    {
        var hash = 0UL;
        foreach (var target in table.Targets)
        {
            var value = target switch
            {
                TargetColumn.Category category => category.Classes[row][0],
                TargetColumn.Binary binary => binary.Flags[row][0],
                _ => ((TargetColumn.Number)target).Values[row][0],
            };
            hash = unchecked((hash + BitConverter.SingleToUInt32Bits(value)) * 0x9E3779B97F4A7C15);
            hash ^= hash >> 32;
        }
        return hash;
    }

    private static bool IsSparse(SplitTable table, HashSet<int> distinct)
    {
        var combinations = 1.0;
        var needed = Sparsity * distinct.Count;
        foreach (var feature in table.Features)
        {
            if (feature is FeatureColumn.Image or FeatureColumn.Sparse)
                return true;
            if (feature is FeatureColumn.Category category)
                combinations /= MatchProbability([
                    .. distinct.Select(row => category.Index[row][0]),
                ]);
            if (feature is not FeatureColumn.Dense { Values: var values })
                continue;
            for (var i = 0; i < values.Width && combinations < needed; i++)
                combinations /= MatchProbability([.. distinct.Select(row => values[row][i])]);
        }
        return combinations >= needed;
    }

    /// <summary>Returns the probability that two values drawn at random are equal.</summary>
    private static double MatchProbability<T>(T[] values)
        where T : notnull =>
        values.CountBy(value => value).Sum(pair => Math.Pow((double)pair.Value / values.Length, 2));

    private sealed class InputComparer(SplitTable table) : IEqualityComparer<int>
    {
        public bool Equals(int x, int y) =>
            table.Features.All(feature => feature.BytesOf(x).SequenceEqual(feature.BytesOf(y)));

        public int GetHashCode(int row)
        {
            var hash = new HashCode();
            foreach (var feature in table.Features)
                hash.AddBytes(feature.BytesOf(row));
            return hash.ToHashCode();
        }
    }
}
